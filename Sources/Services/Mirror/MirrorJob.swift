import Bytes
import ClusterMetadata
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import Scheduling
import Syscalls

/// What one `strom mirror` has this broker copy, and how far that is.
///
/// It ends when the command does not renew it in time. The copiers' threads and the event loops share it.
final class MirrorJob: Sendable {
    typealias Order = DescribeProducersRequest.Mirror
    typealias Report = DescribeProducersResponse.Mirror

    let throttle = Throttler()
    private let state: Lock<State>

    private struct State {
        var order: Order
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

    init(_ order: Order, at now: Instant) {
        state = Lock(
            State(order: order, expiry: now.advanced(byMilliseconds: Int64(order.leaseMs))))
    }

    /// Takes the command's next order; nil if the job has ended before.
    func renew(_ order: Order, at now: Instant) -> Report? {
        state.withLock { state in
            guard state.isRunning(at: now) else { return nil }
            state.order = order
            state.expiry = now.advanced(byMilliseconds: Int64(order.leaseMs))
            let topics = Set(order.topics.map(\.topicId))
            state.entries = state.entries.filter { topics.contains($0.key.topic) }
            var report = Report()
            report.id = order.id
            report.partitions = Array(state.entries.values)
            swap(&report.byteCount, &state.byteCount)
            return report
        }
    }

    /// The last order; nil if the job has ended.
    func order(at now: Instant) -> Order? {
        state.withLock { $0.isRunning(at: now) ? $0.order : nil }
    }

    func end() { state.withLock { $0.expiry = nil } }

    /// Notes how far a partition is committed here, and where it ends in the other cluster.
    func note(_ key: PartitionKey, copied: Offset, of end: Offset?, trouble: String?) {
        var entry = Report.Partitions()
        (entry.topicId, entry.partitionIndex) = (key.topic, key.partition)
        (entry.copiedOffset, entry.sourceEndOffset) = (copied.rawValue, end?.rawValue ?? -1)
        entry.errorMessage = trouble
        state.withLock { $0.entries[key] = entry }
    }

    /// Reports a partition no more: another broker leads it.
    func forget(_ key: PartitionKey) { state.withLock { $0.entries[key] = nil } }

    func count(_ byteCount: Int) {
        throttle.take(byteCount)
        state.withLock { $0.byteCount += Int64(byteCount) }
    }
}
