import Configuration
import Syscalls
package import Telemetry

/// The memory of the admin listener: its account in the ledger, and the limit for bodies and answers.
///
/// Small bodies and answers always pass, so that large ones keep neither probes nor lookups out. The number of
/// connections bounds them.
package final class HttpMemory: Sendable {
    /// What memory is used for.
    ///
    /// Each use has its own limit, so that slow uploads cannot block answers, and services cannot block the metrics.
    enum Use: Int, CaseIterable {
        case body, answer, page
        /// The answers of the API, and those of them that are larger than a page of records.
        case call, download

        init(answerOf service: AdminService, _ byteCount: Int) {
            switch service {
            case .metrics: self = .page
            case .api: self = byteCount > 6 << 20 ? .download : .call
            case .registry, .catalog, .console: self = .answer
            }
        }
    }

    private let account: ServiceAccount
    private let limit: Int
    /// For each use, the bytes of all that are not small.
    private let large = Lock(Use.allCases.map { _ in 0 })

    /// A body or an answer of at most this size is exempt from the limits.
    private static let smallBytes = 16 << 10

    /// Why a body or an answer is refused.
    static let shortage =
        "the memory for HTTP bodies and answers is used up; try again, or raise strom.memory.bytes"

    /// Opens the account `http`; each use may take a twelfth of the ledger's ceiling.
    package init(_ ledger: MemoryLedger) {
        account = ledger.openAccount("http")
        limit = ledger.ceiling / 12
    }

    /// Counts the memory of connections and request headers; a negative number releases it.
    func enter(_ byteCount: Int) { account.enter(byteCount) }

    /// The memory of one body or answer, which is released when this object is.
    final class Reservation: Sendable {
        private let memory: HttpMemory
        private let use: Use
        private let held = Lock(0)

        init(in memory: HttpMemory, for use: Use) {
            self.memory = memory
            self.use = use
        }

        deinit { _ = resize(to: 0) }

        /// Changes the reservation to `byteCount`; only one thread at a time may call this.
        ///
        /// - Returns: false if it would grow while the others have reached the limit. So one answer passes, however
        ///   large it is.
        func resize(to byteCount: Int, ignoringLimit: Bool = false) -> Bool {
            guard memory.exchange(held.withLock { $0 }, for: byteCount, use, ignoringLimit) else {
                return false
            }
            held.withLock { $0 = byteCount }
            return true
        }
    }

    private func exchange(_ old: Int, for new: Int, _ use: Use, _ ignoringLimit: Bool) -> Bool {
        let before = old > Self.smallBytes ? old : 0
        let after = new > Self.smallBytes ? new : 0
        let isAdmitted = large.withLock { large in
            guard ignoringLimit || after <= before || large[use.rawValue] - before < limit else {
                return false
            }
            large[use.rawValue] += after - before
            return true
        }
        if isAdmitted { account.enter(new - old) }
        return isAdmitted
    }
}
