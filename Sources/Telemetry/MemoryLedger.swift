internal import Synchronization
package import Syscalls

/// The memory that clients can make a broker take, by account, and what bounds it: `strom.memory.bytes`.
///
/// Half of the ceiling is for requests and replies in flight. While it is used up, sockets are not
/// read. Large requests are entered piece by piece, with the bytes that have come, and up to four
/// fifths of it, so that small ones pass by. Where all wait for memory, one at a time has precedence
/// and passes beyond, by one largest request in all; so somebody is finished, and who only announces a
/// large request keeps nobody waiting.
///
/// Work that takes much for a moment (a request with very many parts, a batch that expands far) is
/// done one at a time, over all threads: see ``beginLarge()``.
///
/// What clients leave behind has a ceiling of its own, `strom.memory.state.bytes`: see
/// ``mayKeep(_:in:isNew:)``.
package final class MemoryLedger: Sendable {
    /// `strom.memory.bytes`, or what the broker chose for it; see ``makeRoom(forRequestsOf:)``.
    package var ceiling: Int { currentCeiling.load(ordering: .relaxed) }
    private let currentCeiling: Atomic<Int>
    private let highestCeiling: Int
    /// `queued.max.request.bytes`; less than 1 where it is not given.
    private let inFlight: Int
    /// What clients may leave behind: `strom.memory.state.bytes`.
    package let stateCeiling: Int
    private let used = Atomic(0)
    private let accounts: [Account]
    private let services = Lock<[ServiceAccount]>([])
    private let precedence = Lock<(holder: ObjectIdentifier, renewed: Instant)?>(nil)
    private let isLargeTaken = Monitor(false)

    private final class Account: Sendable {
        let byteCount = Atomic(0)
        /// Of these, what was found at a start.
        let loaded = Atomic(0)
    }

    /// Who has precedence and has taken nothing for so long may lose it.
    private static let timeoutMs: Int64 = 1000

    /// A ledger of so many bytes.
    ///
    /// - Parameters:
    ///   - ceiling: `strom.memory.bytes`.
    ///   - most: the highest ceiling; large requests may raise it so far.
    ///   - inFlight: `queued.max.request.bytes`, which counts where it is less than half of the
    ///     ceiling; less than 1 is not given.
    ///   - state: `strom.memory.state.bytes`; less than 1 for as much as the ceiling.
    package init(ceiling: Int, most: Int = 0, inFlight: Int = 0, state: Int = 0) {
        currentCeiling = Atomic(ceiling)
        highestCeiling = max(ceiling, most)
        self.inFlight = inFlight
        stateCeiling = state > 0 ? state : ceiling
        accounts = MemoryAccount.allCases.map { _ in Account() }
    }

    /// So many bytes in flight there may be; then sockets are not read.
    package var limit: Int { inFlight > 0 ? min(inFlight, ceiling / 2) : ceiling / 2 }

    /// The largest request that is taken, however large the settings let one be.
    package var largestRequest: Int { ceiling / Self.requestShare }

    /// The ceiling is so many times the largest request.
    private static let requestShare = 4

    /// The ceiling that requests of so many bytes need.
    package static func ceiling(forRequestsOf byteCount: Int) -> Int { byteCount * requestShare }

    /// Raises the ceiling as far as requests of so many bytes need it, and as far as it may be raised.
    ///
    /// - Returns: whether they are taken now.
    package func makeRoom(forRequestsOf byteCount: Int) -> Bool {
        let needed = Self.ceiling(forRequestsOf: byteCount)
        currentCeiling.max(min(needed, highestCeiling), ordering: .relaxed)
        return needed <= highestCeiling
    }

    /// Bytes in flight.
    package var inUse: Int {
        used.load(ordering: .relaxed)
    }

    /// Whether nothing more may come in from who holds something already.
    package var isFull: Bool {
        inUse >= limit
    }

    /// Whether nothing may come in but the rest of a request.
    ///
    /// Between the limit and here small requests pass of those who hold nothing: beside a large one
    /// that has precedence, and beside clients that do not read their answers.
    package var isExhausted: Bool {
        inUse >= limit + largestRequest
    }

    /// Bytes that waiting Fetch requests may keep in all: a quarter of what may be in flight, and more on
    /// a machine with more memory.
    package var mostInFetches: Int { max(limit / 4, stateCeiling / 8) }

    /// Whether so much waits to be sent that nobody is served before his last answer has gone.
    package var isCrowded: Bool {
        inUse >= limit / 2
    }

    /// What an account holds.
    package subscript(account: MemoryAccount) -> Int {
        accounts[account.rawValue].byteCount.load(ordering: .relaxed)
    }

    /// Enters bytes that are there already (or takes out so many, where negative).
    package func enter(_ byteCount: Int, in account: MemoryAccount) {
        guard byteCount != 0 else { return }
        accounts[account.rawValue].byteCount.add(byteCount, ordering: .relaxed)
        if account.isInFlight { used.add(byteCount, ordering: .relaxed) }
    }
}

// MARK: - Services

extension MemoryLedger {
    /// Opens the account of a service; no other account may have this name.
    package func openAccount(_ name: String) -> ServiceAccount {
        let account = ServiceAccount(name: name)
        services.withLock { $0.append(account) }
        return account
    }

    /// The accounts that services have opened, in their order.
    package var serviceAccounts: [ServiceAccount] { services.withLock { $0 } }
}

// MARK: - Large requests come in

extension MemoryLedger {
    /// What those who have, or had, precedence may fill: beyond it a tenth of the limit is left to small
    /// requests.
    private var mostWithPrecedence: Int { limit - limit / 10 + largestRequest }

    /// Enters bytes of a request that has come in part, where they fit or the holder has precedence.
    ///
    /// Who has it waits where others that had it, and send no more, hold what is beyond the limit: else
    /// each of them would take one largest request. The rest of a small one is let in all the same.
    package func admit(
        _ byteCount: Int, for holder: ObjectIdentifier, isSmall: Bool = false, now: Instant
    ) -> Bool {
        let after = used.add(byteCount, ordering: .relaxed).newValue
        let isBeyond = after > mostWithPrecedence && !isSmall
        guard after > limit - limit / 5, isBeyond || !takePrecedence(holder, now: now) else {
            accounts[MemoryAccount.requests.rawValue].byteCount.add(byteCount, ordering: .relaxed)
            return true
        }
        used.subtract(byteCount, ordering: .relaxed)
        return false
    }

    /// Lets somebody else have precedence, where the holder had it.
    package func yieldPrecedence(of holder: ObjectIdentifier) {
        precedence.withLock { precedence in
            if precedence?.holder == holder { precedence = nil }
        }
    }

    private func takePrecedence(_ holder: ObjectIdentifier, now: Instant) -> Bool {
        precedence.withLock { precedence in
            if let current = precedence, current.holder != holder,
                now.milliseconds(since: current.renewed) < Self.timeoutMs
            {
                return false
            }
            precedence = (holder, now)
            return true
        }
    }
}

// MARK: - Large work

extension MemoryLedger {
    /// Whether an answer of so many bytes may be made now: large ones leave room for the small.
    package func hasRoom(forReplyOf byteCount: Int) -> Bool {
        inUse <= limit / 5 * 4 - min(byteCount, limit / 5 * 3)
    }

    /// Begins work that takes much memory, where nobody else is at such.
    package func beginLarge() -> Bool {
        isLargeTaken.withLock { isTaken in
            defer { isTaken = true }
            return !isTaken
        }
    }

    /// Begins work that takes much memory, once nobody else is at such.
    ///
    /// Who has begun waits for nobody before ``endLarge()``, so it is not long.
    package func awaitLarge() {
        isLargeTaken.wait { isTaken -> Void? in
            guard !isTaken else { return nil }
            isTaken = true
            return ()
        }
    }

    /// The work is done, and its memory given back.
    package func endLarge() {
        isLargeTaken.withLock { $0 = false }
        isLargeTaken.wakeOne()
    }
}

// MARK: - What stays

extension MemoryLedger {
    /// Notes that so many of the bytes that were entered in an account lay in the log when it was
    /// read (or that what was read is gone, where negative).
    ///
    /// The account takes them, and a fifth more, however small its share is: who has left them behind
    /// goes on as before when the machine is another or the ceiling was lowered.
    package func noteLoaded(_ byteCount: Int, in account: MemoryAccount) {
        accounts[account.rawValue].loaded.add(byteCount, ordering: .relaxed)
    }

    /// The most that an account may hold of what clients leave behind, in bytes; nil for one that has
    /// no share of it.
    package func most(in account: MemoryAccount) -> Int? {
        guard let share = account.shareOfState else { return nil }
        let loaded = accounts[account.rawValue].loaded.load(ordering: .relaxed)
        return max(stateCeiling / share, loaded + loaded / 5)
    }

    /// Whether so many bytes more may be left behind in an account that has a share of the state.
    ///
    /// What is new may fill four fifths of the share. The rest is for what is there already and grows,
    /// so that who was first goes on undisturbed when others fill it. Less than 1 always may.
    package func mayKeep(_ byteCount: Int, in account: MemoryAccount, isNew: Bool) -> Bool {
        guard byteCount > 0, let most = most(in: account) else { return true }
        return self[account] + byteCount <= (isNew ? most / 5 * 4 : most)
    }
}
