package import Telemetry

/// One loop's share of the memory ledger, and the memory of the request that the loop is serving.
///
/// All loops share the ledger, and what connections hold changes a little with every request. So changes are summed
/// here, and entered only when they reach a threshold.
///
/// A request may use up to ``allowance`` without asking. Only one request in the whole broker may use more at a time;
/// another large one is postponed and begun again. The object belongs to the loop's thread.
package final class LoopMemory {
    package let ledger: MemoryLedger
    /// The bytes that any request may use without asking the ledger.
    let allowance: Int
    /// What has changed and is not entered yet, by account.
    private var drift = Array(repeating: 0, count: MemoryAccount.allCases.count)
    /// The sum at which the changes of an account are entered.
    private let step: Int
    /// Bytes entered for the loop's large buffers that nobody uses.
    private var buffers = 0

    /// Whether a request that has begun waits for memory, so that stalled connections must give theirs up.
    package var isAwaited: Bool = false

    // The current request.

    /// The bytes entered for the request if it is large.
    private var work = 0
    private var expanded = 0
    private var isLarge = false
    /// Whether the request was decoded with a large budget, which also covers a response of a similar size.
    private var isDecodedLarge = false
    /// Whether the request was denied memory.
    ///
    /// This stays true until ``endWork()``, because a response that was made meanwhile may reflect the denial.
    private(set) var isPostponed = false

    /// Creates the share of one loop, given the number of loops.
    package init(_ ledger: MemoryLedger, loops: Int) {
        self.ledger = ledger
        allowance = max(ledger.ceiling / 16 / max(loops, 1), 64 << 10)
        step = min(ledger.ceiling / 4096 / max(loops, 1), 16 << 10)
    }

    /// Enters bytes that a connection holds (or takes out so many, where negative).
    package func enter(_ byteCount: Int, in account: MemoryAccount) {
        let index = account.rawValue
        let sum = drift[index] + byteCount
        guard sum.magnitude >= step else {
            drift[index] = sum
            return
        }
        drift[index] = 0
        ledger.enter(sum, in: account)
    }

    /// Enters the size of the loop's idle large buffers.
    package func note(buffers byteCount: Int) {
        guard byteCount != buffers else { return }
        enter(byteCount - buffers, in: .buffers)
        buffers = byteCount
    }

    /// Enters the summed changes, however small they are.
    package func enterDrift() {
        for account in MemoryAccount.allCases {
            ledger.enter(drift[account.rawValue], in: account)
            drift[account.rawValue] = 0
        }
    }
}

// MARK: - The current request

extension LoopMemory {
    /// What the largest request may take when it is decoded.
    private var maxDecodedBytes: Int { ledger.ceiling / 8 }
    /// What the largest answer may take while it is made.
    var maxResponseBytes: Int { ledger.ceiling / 2 }

    /// What the records of a batch may expand to: a quarter of the ceiling.
    var maxExpandedBytes: Int { ledger.ceiling / 4 }

    /// The budget with which a request that needs more than the ``allowance`` is decoded.
    ///
    /// - Parameter most: the largest budget that a frame of this size may have.
    /// - Returns: nil if the request must be postponed.
    func budget(upTo most: Int) -> Int? {
        let budget = min(most, maxDecodedBytes)
        guard becomeLarge() else { return nil }
        isDecodedLarge = true
        grow(to: budget)
        return budget
    }

    /// Reserves working memory for the current request until ``endWork()``.
    ///
    /// Only other large work postpones the request. A full ledger does not, since incoming requests may
    /// keep it full for a long time.
    ///
    /// - Returns: false if the amount exceeds the limit, or the request must be postponed.
    package func take(forWork byteCount: Int) -> Bool {
        guard byteCount > allowance else { return true }
        guard byteCount <= maxResponseBytes, becomeLarge() else { return false }
        grow(to: byteCount)
        return true
    }

    /// Takes memory for the answer of the current request.
    ///
    /// - Parameters:
    ///   - byteCount: what it takes while it is made.
    ///   - unsent: what may stay of it until the client has read it; nil for all.
    /// - Returns: false where it would be too much, or must be begun later.
    package func take(forAnswer byteCount: Int, unsent: Int? = nil) -> Bool {
        guard byteCount > allowance, byteCount <= maxResponseBytes else {
            return byteCount <= allowance
        }
        // The ledger already counts `work` for this request, so only the rest must fit.
        guard isDecodedLarge || ledger.hasRoom(forReplyOf: (unsent ?? byteCount) - work) else {
            isPostponed = true
            return false
        }
        return take(forWork: byteCount)
    }

    /// Reserves memory for decompressing a batch; a large one blocks briefly while another thread does large work.
    func expand(to byteCount: Int) {
        guard byteCount > max(allowance, expanded) else { return }
        if !isLarge { ledger.awaitLarge() }
        isLarge = true
        ledger.enter(byteCount - expanded, in: .decompression)
        expanded = byteCount
    }

    /// Gives back the memory of the batches so far, so that a loop which needs some does not wait for a whole request.
    func endExpansion() {
        guard expanded > 0, work == 0 else { return }
        ledger.enter(-expanded, in: .decompression)
        expanded = 0
        ledger.endLarge()
        isLarge = false
    }

    /// Ends the request's work.
    ///
    /// - Returns: whether it has not begun for want of memory, and is to be begun again.
    package func endWork() -> Bool {
        guard isLarge || isPostponed else { return false }
        ledger.enter(-work, in: .work)
        ledger.enter(-expanded, in: .decompression)
        work = 0
        expanded = 0
        if isLarge { ledger.endLarge() }
        isLarge = false
        isDecodedLarge = false
        defer { isPostponed = false }
        return isPostponed
    }

    private func becomeLarge() -> Bool {
        isLarge = isLarge || ledger.beginLarge()
        if !isLarge { isPostponed = true }
        return isLarge
    }

    private func grow(to byteCount: Int) {
        guard byteCount > work else { return }
        ledger.enter(byteCount - work, in: .work)
        work = byteCount
    }
}
