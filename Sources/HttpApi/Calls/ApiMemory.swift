import Syscalls
import Telemetry

/// What calls hold while they work: the ledger's account `api`.
///
/// All together may take half of the ledger's ceiling. One may take a whole ceiling while the others are small, so that
/// the largest record can be shown. Small calls always pass; the number of threads bounds them.
final class ApiMemory: Sendable {
    private let ledger: MemoryLedger
    private let account: ServiceAccount
    private let total: Lock<Int> = Lock(0)

    private static let smallBytes: Int = 256 << 10

    init(_ ledger: MemoryLedger) {
        self.ledger = ledger
        account = ledger.openAccount("api")
    }

    /// Gives further bytes to a call that has `held` already.
    func take(_ byteCount: Int, beside held: Int) throws(ApiError) {
        let (own, ceiling) = (held + byteCount, ledger.ceiling)
        guard own <= ceiling else {
            throw ApiError(
                413, "the call needs more memory than the broker gives to one",
                advice: "Send or ask for less at a time, or raise strom.memory.bytes.")
        }
        let fits = total.withLock { total in
            guard
                own <= Self.smallBytes || total + byteCount <= ceiling / 2
                    || total - held <= ceiling / 8
            else { return false }
            total += byteCount
            return true
        }
        guard fits else {
            throw ApiError(
                503, "other calls use the memory of the API",
                advice: "Try again, or raise strom.memory.bytes.")
        }
        account.enter(byteCount)
    }

    func giveBack(_ byteCount: Int) {
        total.withLock { $0 -= byteCount }
        account.enter(-byteCount)
    }
}
