internal import ClusterGroups
internal import ClusterReplication
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import Syscalls

/// What must hold for the transactions of a cluster: R8, TX1 to TX5.
///
/// It reports to the checkers of records, whose breaches the world throws.
final class TransactionCheckers: Sendable {
    private let reports: RecordCheckers
    private let state = Lock(State())

    private struct State {
        var seen = SeenTransactions()
        var lastCall = 0
        var reusedSequenceCount = 0
    }

    init(reportingTo reports: RecordCheckers) {
        self.reports = reports
    }

    private func check(_ body: (inout SeenTransactions) throws(Breach) -> Void) {
        do throws(Breach) {
            try state.withLock { state throws(Breach) in try body(&state.seen) }
        } catch {
            reports.report(error.statement, error.details)
        }
    }

    // MARK: Producers

    /// What a producer asks next.
    func next(
        of client: inout TransactionClient, in topics: TransactionTopics, on stage: ClusterStage
    ) -> TransactionCall? {
        state.withLock { state in
            state.lastCall += 1
            return stage.state.withLock { stage in
                client.next(
                    state.lastCall, &state.seen.book, &stage.random,
                    partitions: topics.partitions, offsets: topics.offsetsPartition)
            }
        }
    }

    /// Gives a producer an answer.
    func take(
        _ answer: TransactionAnswer, to call: TransactionCall, by client: inout TransactionClient
    ) {
        state.withLock { state in
            _ = client.take(answer, to: call.number, &state.seen.book)
            if case .abort("\(ErrorCode.unknownProducerId)") = answer {
                state.reusedSequenceCount += 1
            }
        }
    }

    /// How often a producer was told that it reuses sequences.
    var reusedSequenceCount: Int { state.withLock { $0.reusedSequenceCount } }

    // MARK: Readers and groups

    /// A reader of committed records gets these for the first time.
    ///
    /// `end` is the last stable offset that came with them.
    func seen(_ records: ArraySlice<SeenRecord>, in partition: TopicPartition, before end: Int64) {
        check { seen throws(Breach) in
            for record in records {
                try hold("R4", record.offset < end, "\(record) of \(partition) is not stable")
                try seen.take(record, in: partition)
            }
        }
    }

    /// What a group was told last.
    func offset(of group: String) -> Int64? { state.withLock { $0.seen.offset(of: group) } }

    /// A coordinator tells a group its offset; `known` is what the group had been told before it asked.
    func found(_ offset: FetchedOffset, of group: String, since known: Int64?) {
        check { seen throws(Breach) in try seen.take(offset, of: group, since: known) }
    }

    // MARK: The end

    /// Checks that all transactions are whole, when all have ended.
    func checkWhole() throws(Breach) {
        try state.withLock { state throws(Breach) in try state.seen.checkWhole() }
    }

    /// Checks the markers in a leader's log, when all transactions have ended.
    func checkMarkers(in replica: Replica) throws {
        var markers = MarkersInLog(of: replica.partition, state.withLock { $0.seen.book })
        for batch in replica.localBatches() { try markers.take(batch) }
    }

    /// Checks the last offset of a group, when all transactions have ended.
    func checkLast(_ offset: FetchedOffset, of group: String) throws(Breach) {
        try state.withLock { state throws(Breach) in try state.seen.checkLast(offset, of: group) }
    }

    /// The transactions that were committed, aborted and begun, as their producers know.
    var outcomes: (committed: Int, aborted: Int, all: Int) {
        state.withLock { state in
            let entries = state.seen.book.entries
            return (
                entries.count(where: \.isCommitted), entries.count(where: \.isAborted),
                entries.count
            )
        }
    }
}
