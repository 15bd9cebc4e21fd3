import Bytes
package import ClusterMetadata
import ClusterPeers
import ClusterReplication
import ClusterShares
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// Looks up the end offsets of partitions, or where they have ended at a time.
///
/// Partitions that this broker leads are read directly. Every other leader gets one ListOffsets request.
struct PartitionEnds: Sendable {
    private let core: BrokerCore
    private let countsUnsynced: Bool
    private let timeoutMs: Int64
    /// By topic, the time for which it finds the first record that is not older, if there is one.
    private let timesMs: [Uuid: Int64]

    /// With `countsUnsynced`, a local end offset includes records that are only waiting for this broker's disk sync.
    init(_ core: BrokerCore, countsUnsynced: Bool, timeoutMs: Int64, timesMs: [Uuid: Int64] = [:]) {
        self.timesMs = timesMs
        self.core = core
        self.countsUnsynced = countsUnsynced
        self.timeoutMs = timeoutMs
    }

    /// Calls `then` once, on any thread; the result omits partitions whose leaders have not answered.
    func ask(
        for keys: [SharePartitionKey],
        then: @escaping @Sendable ([SharePartitionKey: Int64]) -> Void
    ) {
        let image = core.image
        var wanted: [Int32: Set<TopicPartition>] = [:]
        let places: [(SharePartitionKey, TopicPartition)] = keys.compactMap { key in
            guard let topic = image.topics[key.topicID],
                let leader = topic.anyPartition(key.partition)?.leader
            else { return nil }
            let partition = TopicPartition(
                topic: topic.name, partition: PartitionIndex(rawValue: key.partition))
            wanted[leader, default: []].insert(partition)
            return (key, partition)
        }
        let gathering = ResponseCollector<[TopicPartition: Int64]>(count: wanted.count) { answers in
            let all = Dictionary(answers.joined().map { ($0.key, $0.value) }) { first, _ in first }
            var ends: [SharePartitionKey: Int64] = [:]
            for (key, partition) in places { ends[key] = all[partition] }
            then(ends)
        }
        for (index, leader) in wanted.keys.sorted().enumerated() {
            let partitions = wanted[leader] ?? []
            if leader == core.nodeID {
                gathering.give(ownEnds(of: partitions, in: image), at: index)
            } else {
                ask(leader, for: partitions, in: image) { gathering.give($0, at: index) }
            }
        }
    }

    private func ownEnds(of partitions: Set<TopicPartition>, in image: MetadataImage)
        -> [TopicPartition: Int64]
    {
        var ends: [TopicPartition: Int64] = [:]
        for each in partitions {
            guard let topic = image.topics[each.topic],
                let replica = core.replica(of: topic.id, each.partition.rawValue)
            else { continue }
            let unsynced: Offset? = countsUnsynced ? replica.endAfterSync : nil
            guard let end = unsynced ?? replica.committedEnd() else { continue }
            do throws(ReplicaError) {
                var found: FoundOffset?
                if let time = timesMs[topic.id] {
                    found = try replica.offset(for: .timestamp(Timestamp(rawValue: time)))
                }
                ends[each] = (found?.offset ?? end).rawValue
            } catch {
                continue
            }
        }
        return ends
    }

    /// The ends come first, so that a record which arrives between the two questions is not skipped.
    private func ask(
        _ leader: Int32, for partitions: Set<TopicPartition>, in image: MetadataImage,
        then: @escaping @Sendable ([TopicPartition: Int64]) -> Void
    ) {
        var times: [TopicPartition: Int64] = [:]
        for each in partitions { times[each] = image.topics[each.topic].flatMap { timesMs[$0.id] } }
        list(partitions, at: [:], leader, in: image) { [times] ends in
            guard !times.isEmpty else { return then(ends) }
            list(Set(times.keys), at: times, leader, in: image) { found in
                var all: [TopicPartition: Int64] = ends
                for each in times.keys {
                    all[each] = found[each].flatMap { $0 < 0 ? ends[each] : $0 }
                }
                then(all)
            }
        }
    }

    /// A partition without a record from its time on gets -1.
    private func list(
        _ partitions: Set<TopicPartition>, at times: [TopicPartition: Int64], _ leader: Int32,
        in image: MetadataImage, then: @escaping @Sendable ([TopicPartition: Int64]) -> Void
    ) {
        var request: ListOffsetsRequest = .init(replicaId: -1)
        request.topics = partitions.sorted().map { each in
            var topic = ListOffsetsRequest.Topics()
            let asked: ListOffsetsRequest.Topics.Partitions = .init(
                partitionIndex: each.partition.rawValue, timestamp: times[each] ?? -1)
            topic.name = each.topic
            topic.topicId = image.topics[each.topic]?.id ?? .zero
            topic.partitions = [asked]
            return topic
        }
        core.askBroker(leader, request, over: .shareLag, timeoutMs: timeoutMs) { result in
            var ends: [TopicPartition: Int64] = [:]
            for topic in (try? result.get())?.topics ?? [] {
                for row in topic.partitions
                where row.errorCode == 0 && (row.offset >= 0 || !times.isEmpty) {
                    let index = PartitionIndex(rawValue: row.partitionIndex)
                    ends[TopicPartition(topic: topic.name, partition: index)] = row.offset
                }
            }
            then(ends)
        }
    }
}

extension BrokerCore {
    /// Finds out which of these topics have never had a record; `then` is called once, on any thread.
    ///
    /// A topic does not count if one of its leaders does not answer.
    package func findEmpty(
        _ topics: [TopicImage], timeoutMs: Int64, then: @escaping @Sendable (Set<String>) -> Void
    ) {
        let keys: [(name: String, keys: [SharePartitionKey])] = topics.map { topic in
            (
                topic.name,
                topic.partitions.indices.map {
                    SharePartitionKey(groupID: "", topicID: topic.id, partition: Int32($0))
                }
            )
        }
        PartitionEnds(self, countsUnsynced: true, timeoutMs: timeoutMs).ask(
            for: keys.flatMap(\.keys)
        ) { ends in
            then(Set(keys.filter { $0.keys.allSatisfy { ends[$0] == 0 } }.map(\.name)))
        }
    }
}
