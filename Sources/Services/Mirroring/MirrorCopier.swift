import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Scheduling
import Syscalls
import Telemetry

/// Copies a share of the mirrored partitions that this broker leads, on a thread of its own.
///
/// In each round it inspects the replicas, and sends one fetch to each leader in the source cluster. A replica's end
/// offset is the only record of progress, so a new leader simply continues there.
///
/// The source may lose its tail, by a restore or an unclean election, and give those offsets to other records. So at
/// first, after a failure and in a new leader epoch of the source, the fetch begins at the copy's last batch. Nothing is
/// appended if the source has another batch there.
///
/// The source may also remove records before they are copied. `MirrorCopier+Gaps` decides whether the copy may go on.
///
/// `MirrorCopier+Fetching` talks to the source cluster, and `MirrorCopier+Schemas` keeps records behind their schemas.
final class MirrorCopier {
    let job: MirrorJob
    let broker: LocalBroker
    let memory: ServiceAccount
    private let share: (number: Int, count: Int)
    /// What the command has asked for at the start of this round.
    private(set) var assignment: MirrorJob.Assignment = MirrorJob.Assignment()
    var source: KafkaClient?
    var schemas: SourceSchemas = SourceSchemas()
    var originals: [PartitionKey: Original] = [:]
    private var rounds = 0

    /// What is known of a partition in the other cluster.
    struct Original {
        /// The leader in the source cluster; nil if a Metadata request is needed.
        var leader: Int32?
        var start = Offset.zero
        var delayedStart: DelayedStart = DelayedStart()
        /// Nil before the first fetch, and after a failure.
        var end: Offset?
        var failure: String?
        /// It is not fetched before this time.
        var pausedUntil: Instant?
        /// The offset that the copy must commit before the next fetch, so that followers lag by at most two fetches.
        var awaited = Offset.zero
        /// Whether the copy's last batch was compared with the original since the last failure or change of `epoch`.
        var isCompared = false
        /// The source's leader epoch with which the next response is expected to begin.
        var epoch: LeaderEpoch?
        var clearance: GapClearance?
        var halt: Halt?
        var schemas: SchemaWait = SchemaWait()
    }

    /// A partition that is fetched in this round.
    struct Copy {
        let key: PartitionKey
        let replica: Replica
        let status: Replica.Status
        let position: FetchedBatches.Position
    }

    /// How long the thread sleeps when it has no work, when it is throttled, and additionally while it awaits a commit.
    static let sleepMs = (idle: 250, rate: 50, commit: 2)
    /// A fetch asks for at most this many bytes, which bounds the memory of a response.
    private static let fetchBytes: Int64 = 4 << 20

    init(
        _ job: MirrorJob, share number: Int, of count: Int, on broker: LocalBroker,
        _ memory: ServiceAccount
    ) {
        self.job = job
        self.broker = broker
        self.memory = memory
        share = (number, count)
    }

    /// Copies until the job ends.
    func run() {
        var backoffMs = 0
        while let assignment = job.assignment(at: broker.core.clock()) {
            self.assignment = assignment
            let (due, awaitsCommit) = inspect(at: assignment.topics)
            let rate = assignment.bytesPerSecond > 0 ? assignment.bytesPerSecond : .max
            if !due.isEmpty, job.throttle.allows(rate: rate, at: broker.core.clock()) {
                fetch(rotated(due), maxBytes: Int(min(Self.fetchBytes, rate / 4 + 1)))
                backoffMs = 0
            } else {
                let longest = due.isEmpty ? Self.sleepMs.idle : Self.sleepMs.rate
                backoffMs = awaitsCommit ? min(backoffMs + Self.sleepMs.commit, longest) : longest
                Thread.sleep(milliseconds: backoffMs)
            }
        }
    }

    /// Puts another partition first in each round, because the first ones may fill the response.
    ///
    /// The schemas come before all, because the others may wait for them.
    private func rotated(_ copies: [Copy]) -> [Copy] {
        rounds += 1
        let first = rounds % copies.count
        var order: [Copy] = Array(copies[first...] + copies[..<first])
        if let index = order.firstIndex(where: { $0.position.partition.topic == SchemasTopic.name })
        {
            order.swapAt(0, index)
        }
        return order
    }

    /// Reports how far the partitions are, and returns those that are to be fetched now.
    private func inspect(at topics: [MirrorJob.Assignment.Topics]) -> (
        due: [Copy], awaitsCommit: Bool
    ) {
        let now = broker.core.clock()
        var due: [Copy] = []
        var awaitsCommit = false
        var led: [PartitionKey: Original] = [:]
        for (topic, key, replica) in replicas(of: topics) {
            let status = replica.status
            guard status.isLeader, status.isOnline else { continue }
            var original = originals[key] ?? Original()
            trim(
                replica, status,
                to: original.delayedStart.follow(
                    original.start, afterMs: assignment.deletionDelayMs, at: now))
            job.note(key, copied: status.highWatermark, of: original.end, failure: original.failure)
            // A new leader may have less than was appended before.
            original.awaited = min(original.awaited, status.endOffset)
            let awaitsSchemas: Bool =
                assignment.schemasEnd >= 0
                && original.schemas.waits(
                    withSchemasBefore: Offset(rawValue: assignment.schemasEnd), at: now)
            led[key] = original
            awaitsCommit = awaitsCommit || status.highWatermark < status.endOffset
            guard status.highWatermark >= original.awaited, original.pausedUntil ?? now <= now,
                !awaitsSchemas
            else { continue }
            let next = max(status.endOffset, original.start)
            let overlaps = !original.isCompared && next > max(status.startOffset, original.start)
            let position = FetchedBatches.Position(
                PartitionName(topic.name, key.partition), topicID: topic.originalId,
                offset: overlaps ? next.advanced(by: -1) : next)
            due.append(Copy(key: key, replica: replica, status: status, position: position))
        }
        for key in originals.keys where led[key] == nil { job.forget(key) }
        originals = led
        return (due, awaitsCommit)
    }

    /// This copier's share of the replicas on this broker.
    private func replicas(
        of topics: [MirrorJob.Assignment.Topics]
    ) -> [(MirrorJob.Assignment.Topics, PartitionKey, Replica)] {
        let image = broker.image
        var found: [(MirrorJob.Assignment.Topics, PartitionKey, Replica)] = []
        for topic in topics {
            let present = Int32(image.topics[topic.name]?.partitions.count ?? 0)
            for index in 0..<max(0, min(topic.partitionCount, present)) {
                let key = PartitionKey(topic: topic.topicId, partition: index)
                guard key.share(of: share.count) == share.number,
                    let replica = broker.replica(of: key.topic, index)
                else { continue }
                found.append((topic, key, replica))
            }
        }
        return found
    }

    /// Deletes the records that the other cluster has deleted.
    private func trim(_ replica: Replica, _ status: Replica.Status, to start: Offset) {
        let goal = min(start, status.highWatermark)
        guard goal > status.startOffset, replica.configuration.definition.isMirror else { return }
        _ = try? broker.checkpoints.deleteRecords(of: replica, before: goal, followsSource: true)
    }
}
