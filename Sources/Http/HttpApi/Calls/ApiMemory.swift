import Syscalls
import Telemetry

/// Limits the memory that calls use while they run, and counts it in the ledger's account `api`.
///
/// A call may grow up to the ledger's ceiling while all others together use at most half of it, so that the largest
/// record can be shown. Otherwise it waits for them. Small calls always pass, because the number of threads bounds
/// their sum.
final class ApiMemory: Sendable {
    private let ledger: MemoryLedger
    private let account: ServiceAccount
    private let total: Monitor<Int> = Monitor(0)

    /// A call that holds at most this many bytes never waits for memory.
    static let smallBytes: Int = 256 << 10

    init(_ ledger: MemoryLedger) {
        self.ledger = ledger
        account = ledger.openAccount("api")
    }

    /// Reserves more bytes for a call that has `held` bytes already.
    ///
    /// - Throws: 413 if the call alone exceeds the ceiling, and 503 if other calls release too little in time.
    func take(_ byteCount: Int, beside held: Int, waitingMs: Int64 = 5000) throws(ApiError) {
        let own = held + byteCount
        let ceiling = ledger.ceiling
        guard own <= ceiling else {
            throw ApiError(
                413, "the call needs more memory than the broker gives to one",
                advice: "Send or ask for less at a time, or raise strom.memory.bytes.")
        }
        let fits: Bool? = total.wait(milliseconds: waitingMs) { total in
            guard own <= Self.smallBytes || total - held <= ceiling / 2 else { return nil }
            total += byteCount
            return true
        }
        guard fits != nil else {
            throw ApiError(
                503, "other calls use the memory of the API",
                advice: "Try again, or raise strom.memory.bytes.")
        }
        account.enter(byteCount)
    }

    func giveBack(_ byteCount: Int) {
        total.withLock { $0 -= byteCount }
        total.wakeAll()
        account.enter(-byteCount)
    }
}
