import Configuration
package import Encoding
package import KafkaClient
package import KafkaMessages
import KafkaProtocol
import ServiceMessages

/// A topic with its partitions, their offsets, and its own settings.
package struct TopicDescription {
    package typealias Partition = MetadataResponse.Topics.Partitions

    package let name: String
    package let topic: MetadataResponse.Topics
    /// The partitions that are shown, sorted by number.
    package let partitions: [Partition]
    /// The topic's own settings; nil if the client may not read them.
    package let configs: [SettingReport]?
    /// Whether the object store has its only copy; false if the client may not read the settings.
    package let isDiskless: Bool
    /// Nil unless it is a merged table, and ``addProgress(by:)`` was called.
    package private(set) var merging: MergeProgress?
    /// The progress of a rescaling that is under way, once ``addProgress(by:)`` was called.
    package private(set) var rescaling: String?
    private let ranges: [PartitionName: Range<Int64>]

    /// Describes a topic; this waits for each leader, and needs the permission to read the topic's settings.
    package init(
        of name: String, by client: KafkaClient,
        showing isShown: (Partition, _ minimum: Int?) -> Bool
    ) throws(ClientError) {
        let topic = try client.topic(name, fresh: true)
        let settings = try client.configs(of: .topic(name))
        do throws(ClientError) {
            self = try Self(topic, settings: settings, offsets: client, showing: isShown)
        } catch {
            // One damaged log must not hide the other partitions, nor the losses.
            guard case .refused(.kafkaStorageError, _, _) = error else { throw error }
            self = try Self(
                topic, settings: settings, offsets: BrokerPoll(client, topics: [name]),
                showing: isShown)
        }
    }

    /// Looks up the offsets of the partitions that are shown; a diskless topic has no `minimum` of replicas in sync.
    package init(
        _ topic: MetadataResponse.Topics, settings: [SettingReport]?, offsets: any OffsetSource,
        showing isShown: (Partition, _ minimum: Int?) -> Bool = { _, _ in true }
    ) throws(ClientError) {
        let name = topic.name ?? ""
        self.name = name
        self.topic = topic
        configs = settings?.filter {
            $0.isOfTopic
                && ![
                    TopicSettings.createdName, TopicSettings.keyFormName, TopicSettings.schemaName,
                ].contains($0.name)
        }
        let minimum = settings?.first { $0.name == "min.insync.replicas" }?.value.flatMap {
            Int($0)
        }
        let isDiskless: Bool = settings?.saysDiskless == true
        self.isDiskless = isDiskless
        partitions = topic.partitions.sorted { $0.partitionIndex < $1.partitionIndex }
            .filter { isShown($0, isDiskless ? nil : minimum ?? 1) }
        ranges = try offsets.ranges(of: partitions.map { PartitionName(name, $0.partitionIndex) })
    }

    /// Asks how far the topic's merging or rescaling has come.
    package mutating func addProgress(by client: KafkaClient) throws(ClientError) {
        merging = try MergeProgress(of: self, by: client)
        guard merging == nil,
            configs?.contains(where: { $0.name == TopicSettings.partitionerName }) == true
        else { return }
        rescaling = (try? client.control(.describe, topic: name))?.rescalingProgress
    }

    /// From the first record to the end; nil without a leader.
    package func range(of partition: Partition) -> Range<Int64>? {
        ranges[PartitionName(name, partition.partitionIndex)]
    }

    /// The number of offsets in the shown partitions; nil if the range of one is unknown.
    package var records: Int64? { partitions.map { range(of: $0).map($0.ownCount) }.total }

    package var json: JSON { json { _ in [] } }

    /// With further members for each partition.
    package func json(adding more: (PartitionName) -> [(String, JSON)]) -> JSON {
        let rows = partitions.map {
            json(of: $0).with(more(PartitionName(name, $0.partitionIndex)))
        }
        return .object([
            ("topic", .string(name)), ("id", .string("\(topic.topicId)")),
            ("internal", .bool(topic.isInternal)),
            ("configs", configs.map { .object($0.map { ($0.name, JSON($0.value)) }) } ?? .null),
            ("partitions", .array(rows)),
        ]).with(merging.map { [("merging", $0.json)] } ?? [])
            .with(rescaling.map { [("rescaling", .string($0))] } ?? [])
    }

    private func json(of partition: Partition) -> JSON {
        let range = range(of: partition)
        return .object([
            ("partition", JSON(partition.partitionIndex)),
            ("leader", partition.leaderId < 0 ? .null : JSON(partition.leaderId)),
            ("leaderEpoch", JSON(partition.leaderEpoch)),
            ("replicas", .array(partition.replicaNodes.map { JSON($0) })),
            ("inSync", .array(partition.isrNodes.map { JSON($0) })),
            ("first", range.map { JSON($0.lowerBound) } ?? .null),
            ("end", range.map { JSON($0.upperBound) } ?? .null),
            ("losses", JSON(partition.lossCount)),
        ])
    }
}

extension [SettingReport] {
    /// Whether these settings of a topic make it diskless.
    package var saysDiskless: Bool {
        contains { TopicDefinition([$0.name: $0.value ?? ""]).isDiskless }
    }
}
