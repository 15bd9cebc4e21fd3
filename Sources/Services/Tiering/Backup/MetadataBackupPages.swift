import Bytes
import ClusterGroups
import ClusterMetadata
import ClusterRaft
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls

/// The page of a ``LogEngine/MetadataBackup`` that the controller writes: batches as in a snapshot of the metadata.
enum MetadataPage {
    static let name = "metadata"

    /// Encodes the page without timestamps, so that unchanged metadata gives the same bytes.
    static func contents(_ image: MetadataImage) -> ByteBuffer {
        var batches = MetadataBatches(epoch: image.epoch, now: Timestamp(rawValue: 0))
        image.forEachRecord { record in
            if holds(record) { batches.add(record) }
        }
        return batches.finish()
    }

    static func image(in contents: RawSpan, of cluster: String) -> MetadataImage? {
        var image = MetadataImage(clusterID: cluster)
        do throws(MalformedMessage) {
            _ = try MetadataBatches.forEach(in: contents) { item in
                if case .record(let record, _, _) = item { image.apply(record) }
            }
        } catch {
            return nil
        }
        return image
    }

    /// Whether a record belongs in the page, which omits per-node state and all secrets: users, tokens and passwords.
    private static func holds(_ record: MetadataRecord) -> Bool {
        switch record {
        case .config(let config) where config.name == SchemasTopic.lossesKey: true
        case .config(let config) where config.resourceType == ConfigResource.Kind.broker.rawValue:
            config.resourceName.isEmpty && BrokerSettings.row(config.name)?.isSensitive == false
                && !NodeMode.settings.contains(config.name)
        case .config(let config): config.resourceName != ConfigResource.cluster.name
        case .lakeTable(let table): LakeTable(table).state != .dropped
        case .topic, .partition, .clientQuota, .accessControlEntry, .producerIDs: true
        default: false
        }
    }
}

/// The offsets of groups: for each partition of `__consumer_offsets` a batch with each offset, or no bytes.
///
/// Each broker writes one page with a ``Section`` for each partition that it leads. While the cluster may have older
/// builds, each partition has a page of its own.
enum GroupsPage {
    static let prefix = "groups-"
    static let brokerPrefix = "committed-"

    /// The partition, its leader epoch and the size of the batch, 4 bytes each and big-endian; then the batch.
    struct Section: Sendable {
        let partition: Int32
        let epoch: Int32
        let positions: [GroupPosition]
    }

    static func contents(_ sections: [Section]) -> ByteBuffer {
        var writer = ByteWriter()
        for section in sections {
            let batch = contents(section.positions)
            writer.write(section.partition)
            writer.write(section.epoch)
            writer.write(Int32(batch.count))
            writer.write(batch.bytes)
        }
        return writer.intoBuffer()
    }

    static func sections(in contents: RawSpan) -> [Section]? {
        var reader = ByteReader(contents)
        var sections: [Section] = []
        while reader.remaining > 0, !reader.failed {
            let partition = reader.read(Int32.self)
            let epoch = reader.read(Int32.self)
            let count = Int(reader.read(Int32.self))
            guard let positions = positions(in: reader.readBytes(count)) else { return nil }
            sections.append(Section(partition: partition, epoch: epoch, positions: positions))
        }
        return reader.failed ? nil : sections
    }

    /// Encodes offsets without their timestamps, so that committing the same offsets again changes no byte.
    static func contents(_ positions: [GroupPosition]) -> ByteBuffer {
        guard !positions.isEmpty else { return ByteBuffer() }
        let never = Timestamp(rawValue: 0)
        var batch = RecordBatchBuilder()
        for position in positions.sorted(by: GroupPosition.isInOrder) {
            var committed = position.committed
            committed.commitTimestamp = never
            committed.expireTimestamp = nil
            CoordinatorRecord.offset(group: position.group, position.partition, committed)
                .append(to: &batch, now: never)
        }
        return batch.finish()
    }

    static func positions(in contents: RawSpan) -> [GroupPosition]? {
        guard !contents.isEmpty else { return [] }
        guard let batch = try? RecordBatch(atFrontOf: contents) else { return nil }
        var positions: [GroupPosition] = []
        try? batch.forEachRecord { record in
            guard let key = record.key,
                case .offset(let group, let partition, let committed?)? = try? CoordinatorRecord(
                    key: key, value: record.value)
            else { return false }
            positions.append(
                GroupPosition(group: group, partition: partition, committed: committed))
            return true
        }
        return positions.count == batch.header.recordCount ? positions : nil
    }
}

/// The page that each broker writes: topic, partition, start and high watermark of its replicas, big-endian.
enum OffsetsPage {
    static let prefix = "offsets-"

    struct Row: Sendable {
        let topicID: Uuid
        let partition: Int32
        let start: Offset
        let end: Offset
    }

    static func contents(_ rows: [Row]) -> ByteBuffer {
        var writer = ByteWriter()
        for row in rows {
            writer.write(row.topicID)
            writer.write(row.partition)
            writer.write(row.start.rawValue)
            writer.write(row.end.rawValue)
        }
        return writer.intoBuffer()
    }

    static func rows(in contents: RawSpan) -> [Row]? {
        var reader = ByteReader(contents)
        var rows: [Row] = []
        while reader.remaining > 0, !reader.failed {
            rows.append(
                Row(
                    topicID: reader.readUuid(), partition: reader.read(),
                    start: Offset(rawValue: reader.read()), end: Offset(rawValue: reader.read())))
        }
        return reader.failed ? nil : rows
    }
}
