internal import Bytes
internal import ClusterBroker
internal import ClusterGroups
internal import ClusterReplication
import Configuration
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

/// What must hold for the records that clients write.
///
/// Each part checks one statement of identifiers.md.
///
/// Clients and nodes call it during an event, and the world throws what it has found after the event.
final class RecordCheckers: Sendable {
    private let state = Lock(State())

    private struct State {
        var breach: Breach?
        var topics: [Uuid: Topic] = [:]
        var offsets = CommittedOffsets()
    }

    /// What is known of the records of a topic.
    private struct Topic {
        var copies = CopyStates()
        var acknowledged = AcknowledgedBatches()
        var leaders = LeadersOfPartitions()
        var newest = NewestLeaders()
        var seen = SeenRecords()
    }

    /// Notes that a statement does not hold.
    func report(_ statement: String, _ details: String) {
        check { _ throws(Breach) in throw Breach(statement, details) }
    }

    func throwBreach() throws(Breach) {
        if let breach = state.withLock({ $0.breach }) { throw breach }
    }

    private func check(_ body: (inout State) throws(Breach) -> Void) {
        state.withLock { state in
            do throws(Breach) {
                try body(&state)
            } catch {
                state.breach = state.breach ?? error
            }
        }
    }

    private func check(_ topic: SharedTopic, _ body: (inout Topic) throws(Breach) -> Void) {
        check { state throws(Breach) in try body(&state.topics[topic.id, default: Topic()]) }
    }

    // MARK: Events

    /// A broker has begun a Produce.
    ///
    /// - Returns: the leader epoch of its replica.
    func produced(
        to partition: Int32, of topic: SharedTopic, at life: SimulatedProcess
    ) -> LeaderEpoch {
        guard let status = life.broker.replica(of: topic.id, partition)?.status else {
            return .none
        }
        check(topic) { known throws(Breach) in
            guard let end = known.copies.end(of: partition, at: life), status.endOffset > end
            else { return }
            try known.leaders.appended(in: status.leaderEpoch, of: partition, at: life)
        }
        return status.leaderEpoch
    }

    /// The leader of an epoch acknowledges a batch.
    func acknowledged(
        _ batch: ProducedBatch, at offset: Offset, in epoch: LeaderEpoch, by partition: Int32,
        of topic: SharedTopic
    ) {
        check(topic) { known throws(Breach) in
            try known.newest.check(batch, at: offset, in: epoch, of: partition)
            try known.acknowledged.add(batch, at: offset, in: epoch, of: partition)
        }
    }

    /// The leader of an epoch says that a batch is out of order, although all before it are delivered.
    ///
    /// Only one that has been replaced may lack them.
    func refused(
        _ batch: ProducedBatch, in epoch: LeaderEpoch, by partition: Int32, of topic: SharedTopic
    ) {
        check(topic) { known throws(Breach) in
            try hold(
                "ID1", epoch < known.acknowledged.epochs[partition] ?? .none,
                "\(batch) is out of order for partition \(partition) in epoch \(epoch)")
        }
    }

    /// A reader has got records of a partition whose high watermark is `end`.
    func seen(
        _ records: ArraySlice<SeenRecord>, by reader: Int, in partition: Int32,
        of topic: SharedTopic, before end: Int64
    ) {
        check(topic) { known throws(Breach) in
            try OwnRecords.check(records, by: reader, of: topic)
            try known.seen.add(records, by: reader, in: partition, before: end)
        }
    }

    /// The last offset of a group that was acknowledged.
    func committedOffset(of group: String) -> Int64 { state.withLock { $0.offsets[group] } }

    /// A coordinator acknowledges an offset.
    func committed(_ offset: Int64, by group: String) {
        state.withLock { $0.offsets.committed(offset, by: group) }
    }

    /// A coordinator says what a group has committed; `known` had been acknowledged before it was asked.
    func found(_ offset: FetchedOffset, of group: String, since known: Int64) {
        check { state throws(Breach) in
            try state.offsets.check(offset, of: group, since: known)
        }
    }

    /// The operator has given a machine other disks, whose copies may be shorter.
    func forgetDisk(of machine: Int) {
        state.withLock { state in
            for id in state.topics.keys { state.topics[id]?.copies.forget(machine) }
        }
    }

    /// Notes what a node had on its disk when that failed.
    func noteEnd(of life: SimulatedProcess, _ topic: SharedTopic) {
        for partition in topic.partitions {
            guard let status = life.broker.replica(of: topic.id, partition)?.status else {
                continue
            }
            check(topic) { known in known.copies.noteSync(status, of: partition, at: life) }
        }
    }

    /// Notes where a node's copies of a deleted topic end after any event there, since late batches may still come.
    func noteCopies(ofDeleted topic: SharedTopic, at life: SimulatedProcess) {
        for partition in topic.partitions {
            guard let replica = life.broker.replica(of: topic.id, partition) else { continue }
            check(topic) { known in
                _ = known.copies.note(replica.status, of: partition, at: life, topic)
            }
        }
    }

    /// Checks a node's copies after any event there.
    func check(_ topic: SharedTopic, at life: SimulatedProcess, _ store: SimulatedStore?) {
        check(topic) { known in known.copies.note(topic, in: life.broker.image) }
        for partition in topic.partitions {
            guard let replica = life.broker.replica(of: topic.id, partition) else { continue }
            check(topic) { known throws(Breach) in
                let change = known.copies.note(replica.status, of: partition, at: life, topic)
                guard let change else { return }
                if !replica.configuration.definition.isDiskless {
                    try HighWatermarks.check(change)
                    try CommittedCopies.check(change)
                    try Truncations.check(change)
                }
                guard change.beginsToLead else { return }
                let log = try replica.batchHeaders(in: life.broker.image, store)
                known.newest.begins(with: log, change)
                try known.acknowledged.check(log, of: change)
                try ProducerSequences.check(log, of: change)
                try OwnRecords.check(log, in: change.name, of: topic)
            }
        }
    }

    /// How many records were acknowledged.
    func acknowledgedCount(of topic: SharedTopic) -> Int {
        state.withLock { $0.topics[topic.id]?.acknowledged.recordCount ?? 0 }
    }
}
