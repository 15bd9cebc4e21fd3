import ClusterCoordination
import ClusterMetadata
import ClusterReplication
import ClusterTransactions
import Configuration
import KafkaProtocol
import Syscalls

/// Holds the first request of a client's transaction while the markers of its last one are written.
///
/// Kafka answers CONCURRENT_TRANSACTIONS at once, and the client then pauses for 20 ms or more, though markers take a
/// few milliseconds. The client still gets that code after ``LoopContext/maxMarkerWaitMs``.
struct AwaitedMarkers: Prerequisite {
    let deadline: Instant
    private let id: String
    private let producer: ProducerIdentity
    private let transactions: TransactionsPartition
    /// How far the coordinator's log was committed when the transaction was last found to be ending.
    private var seen: Offset?

    /// Calls `begin` at once if the producer's last transaction has ended, and otherwise when it has.
    static func outcome(
        of id: String, by producer: ProducerIdentity, keptByteCount: Int, _ context: RequestContext,
        begin: @escaping () -> Outcome
    ) -> Outcome {
        guard let transactions = try? context.transactions(of: id) else { return begin() }
        let waitMs: Int64 = context.loop.maxMarkerWaitMs
        var markers: AwaitedMarkers = AwaitedMarkers(
            deadline: context.loop.now.advanced(byMilliseconds: waitMs), id: id, producer: producer,
            transactions: transactions)
        guard markers.proceed(in: context.loop) == nil else { return begin() }
        return .wait(DelayedWrite(after: markers, keptByteCount: keptByteCount) { _, _ in begin() })
    }

    var watched: [ObjectIdentifier] { [ObjectIdentifier(transactions.replica)] }

    mutating func proceed(in loop: LoopContext) -> Void? {
        let replica: Replica = transactions.replica
        while !loop.isDue(deadline) {
            if let seen, replica.watch(before: seen.advanced(by: 1), tell: loop.mailbox) {
                return nil
            }
            // A log that refuses the watch and has not moved is no longer led here.
            let committed: Offset = replica.status.highWatermark
            guard committed != seen, isEnding else { break }
            seen = committed
        }
        return ()
    }

    private var isEnding: Bool {
        do throws(TransactionError) {
            _ = try transactions.verify([], of: id, by: producer)
            return false
        } catch {
            return error == .concurrent
        }
    }
}

extension LoopContext {
    /// How long a transaction's first request waits for the markers of the last one.
    ///
    /// That is `add.partitions.to.txn.retry.backoff.max.ms`, unless markers may need several uploads to an object store.
    /// A refusal would then be the rule: Java sends its batches again, and librdkafka dies if it aborts meanwhile.
    var maxMarkerWaitMs: Int64 {
        max(
            configuration.transactions.verificationBackoffMaxMs,
            image.usesWals ? configuration.requests.timeoutMs / 2 : 0)
    }
}
