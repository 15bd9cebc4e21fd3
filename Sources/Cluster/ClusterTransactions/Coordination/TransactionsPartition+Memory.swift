import LogEngine
import Telemetry

extension TransactionsPartition {
    /// Stores the state of a transactional id, or removes it for nil, and updates the memory ledger.
    func keep(_ known: Known?, of id: String, in state: inout State) {
        let before = state.known[id]?.transaction.byteCount(of: id) ?? 0
        state.known[id] = known
        let growth = (known?.transaction.byteCount(of: id) ?? 0) - before
        state.entered += growth
        memory.enter(growth, in: .transactions)
    }

    /// Tells the memory ledger that `byteCount` of the charged bytes were loaded from the log.
    func noteLoaded(_ byteCount: Int, in state: inout State) {
        state.loaded += byteCount
        memory.noteLoaded(byteCount, in: .transactions)
    }

    /// Whether there is room for a transactional id that was never heard of.
    func hasRoom(forNew id: String) -> Bool {
        memory.mayKeep(Transaction.byteCount(of: id), in: .transactions, isNew: true)
    }

    /// Whether the memory limit allows an existing transactional id to grow to this state.
    func hasRoom(
        for transaction: Transaction, of id: String, _ state: borrowing State
    ) -> Bool {
        let before = state.known[id]?.transaction.byteCount(of: id) ?? 0
        return memory.mayKeep(
            transaction.byteCount(of: id) - before, in: .transactions, isNew: false)
    }
}

extension Transaction {
    /// The estimated memory of a transactional id without partitions, in bytes.
    fileprivate static func byteCount(of id: String) -> Int { 384 + id.keptByteCount }

    /// The estimated memory of the transaction with its partitions, in bytes.
    ///
    /// The estimate allows for the second copy of the partitions that exists while markers are written.
    fileprivate func byteCount(of id: String) -> Int {
        partitions.reduce(Self.byteCount(of: id)) { $0 + 96 + $1.topic.keptByteCount }
    }
}
