import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Scheduling
import Syscalls

/// The partitions that one `strom mirror` command has assigned to this broker, and their progress.
///
/// The job is a lease: it ends unless the command renews it in time. The copiers' threads and the event loops share it.
final class MirrorJob: Sendable {
    typealias Assignment = DescribeProducersRequest.Mirror
    typealias Report = DescribeProducersResponse.Mirror

    let throttle = Throttler()
    private let state: Lock<State>

    private struct State {
        var assignment: Assignment
        /// Nil once the job has ended.
        var expiry: Instant?
        var entries: [PartitionKey: Report.Partitions] = [:]
        /// What was copied since the last report.
        var byteCount: Int64 = 0

        mutating func isRunning(at now: Instant) -> Bool {
            if let end = expiry, end <= now { expiry = nil }
            return expiry != nil
        }
    }

    init(_ assignment: Assignment, at now: Instant) {
        state = Lock(
            State(
                assignment: assignment,
                expiry: now.advanced(byMilliseconds: Int64(assignment.leaseMs))))
    }

    /// Renews the lease with the command's latest assignment; nil if the job has already ended.
    func renew(_ assignment: Assignment, at now: Instant) -> Report? {
        state.withLock { state in
            guard state.isRunning(at: now) else { return nil }
            state.assignment = assignment
            state.expiry = now.advanced(byMilliseconds: Int64(assignment.leaseMs))
            let topics = Set(assignment.topics.map(\.topicId))
            state.entries = state.entries.filter { topics.contains($0.key.topic) }
            var report: Report = .init(id: assignment.id, partitions: Array(state.entries.values))
            swap(&report.byteCount, &state.byteCount)
            return report
        }
    }

    /// Returns the latest assignment; nil if the job has ended.
    func assignment(at now: Instant) -> Assignment? {
        state.withLock { $0.isRunning(at: now) ? $0.assignment : nil }
    }

    func end() { state.withLock { $0.expiry = nil } }

    /// Notes how far a partition is committed here, and where it ends in the other cluster.
    func note(_ key: PartitionKey, copied: Offset, of end: Offset?, failure: String?) {
        let entry: Report.Partitions = .init(
            topicId: key.topic, partitionIndex: key.partition, copiedOffset: copied.rawValue,
            sourceEndOffset: end?.rawValue ?? -1, errorMessage: failure)
        state.withLock { $0.entries[key] = entry }
    }

    /// Reports a partition no more: another broker leads it.
    func forget(_ key: PartitionKey) {
        state.withLock { $0.entries[key] = nil }
    }

    /// What is known of the partitions that are assigned; nothing once the job has ended.
    func feeds(at now: Instant) -> [PartitionKey: CopyLags.Feed] {
        state.withLock { state in
            guard state.isRunning(at: now) else { return [:] }
            var feeds: [PartitionKey: CopyLags.Feed] = [:]
            for (key, entry) in state.entries {
                feeds[key] = CopyLags.Feed(
                    offsets: entry.sourceEndOffset < 0
                        ? nil : max(0, entry.sourceEndOffset - entry.copiedOffset),
                    failure: entry.errorMessage)
            }
            return feeds
        }
    }

    func count(_ byteCount: Int) {
        throttle.take(byteCount)
        state.withLock { $0.byteCount += Int64(byteCount) }
    }
}
