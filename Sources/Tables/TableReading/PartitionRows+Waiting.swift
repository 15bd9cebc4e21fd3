import ClusterMetadata
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// The wait of a bounded read for acknowledged writes that it cannot get by passing over open transactions.
extension PartitionRows {
    /// A call waits for so long, and then asks its client to come again.
    private static let patienceMs: Int64 = 2000

    /// Returns when the log is stable up to the reader's end, or if nothing was written that far.
    ///
    /// Only the first page must wait, since a log stays stable.
    func awaitEnd() throws {
        let goal: Offset = max(end.rawValue == .max ? .zero : end, request.snapshot ?? .zero)
        let isFirst: Bool = request.version == nil || request.passed != nil
        guard isFirst, table.passed == nil, goal > .zero else { return }
        var stable: Offset = try logRange().upperBound
        guard stable < goal else { return }
        let written: DescribeTableResponse.Partitions = try table.source.describe(
            partition, withWrites: true)
        guard goal.rawValue <= written.writtenEnd else { return }
        let deadline: Instant = Instant.now().advanced(byMilliseconds: Self.patienceMs)
        while stable < goal {
            guard Instant.now() < deadline else { throw unreadable(from: stable) }
            try table.call.proceed()
            _ = try table.fetch(partition, from: stable, maxBytes: 1, waitingMs: 500)
            stable = try logRange().upperBound
        }
    }

    private func unreadable(from stable: Offset) -> TableReadError {
        guard let input = table.source.inputName else {
            return TableReadError(
                .unavailable,
                "\(name) has acknowledged writes behind a transaction that is open since offset \(stable)",
                advice:
                    "`strom txn producers \(table.topic.name)` shows it. Wait until it ends, or abort it. A read of the whole table need not wait if it begins with the logVersion of the table's description."
            )
        }
        return TableReadError(
            .unavailable,
            "\(name) lacks the acknowledged changes of \(input) from offset \(stable) on",
            advice: MergeInput.adviceOnLag(of: input))
    }
}
