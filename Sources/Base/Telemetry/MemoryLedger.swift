internal import Synchronization
package import Syscalls

/// Counts the memory that clients can make a broker use, by account, and bounds it by `strom.memory.bytes`.
///
/// Half of that ceiling is the ``limit`` for requests and replies in flight. When it is reached, the broker stops
/// reading from sockets. A large request is counted as its bytes arrive, so a client that only announces one blocks
/// nobody. Large requests may fill four fifths of the limit, which leaves room for small ones.
///
/// Partly received requests could deadlock, each waiting for memory that the others hold. One connection at a time
/// therefore has precedence, and may exceed the limit by at most one request of the maximum size.
///
/// Work that briefly needs much memory, such as a request with very many parts or a batch that expands far, runs on one
/// thread at a time: see ``beginLarge()``.
///
/// State that outlives a request, such as groups and transactions, has its own ceiling, `strom.memory.state.bytes`: see
/// ``mayKeep(_:in:isNew:)``.
package final class MemoryLedger: Sendable {
    /// `strom.memory.bytes`, or what the broker chose for it; see ``makeRoom(forRequestsOf:)``.
    package var ceiling: Int { currentCeiling.load(ordering: .relaxed) }
    private let currentCeiling: Atomic<Int>
    private let highestCeiling: Int
    /// `queued.max.request.bytes`; less than 1 where it is not given.
    private let inFlight: Int
    /// The ceiling for state that outlives requests: `strom.memory.state.bytes`.
    package let stateCeiling: Int
    private let used = Atomic(0)
    private let accounts: [Account]
    private let services = Lock<[ServiceAccount]>([])
    private let precedence = Lock<(holder: ObjectIdentifier, renewed: Instant)?>(nil)
    private let isLargeTaken = Monitor(false)

    private final class Account: Sendable {
        let byteCount = Atomic(0)
        /// The part of the bytes that was loaded from a log.
        let loaded = Atomic(0)
    }

    /// A connection that has precedence and receives nothing for this long may lose it, so a stalled one blocks nobody.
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

    /// The number of bytes in flight at which the broker stops reading from sockets.
    package var limit: Int { inFlight > 0 ? min(inFlight, ceiling / 2) : ceiling / 2 }

    /// The largest request that is taken, however large the settings let one be.
    package var maxRequestBytes: Int { ceiling / Self.requestShare }

    /// The ratio of the ceiling to the largest request; one such request then takes half of ``limit``.
    private static let requestShare = 4

    /// The ceiling that requests of so many bytes need.
    package static func ceiling(forRequestsOf byteCount: Int) -> Int { byteCount * requestShare }

    /// Raises the ceiling for requests of `byteCount` bytes, but not above its maximum.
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

    /// Whether connections that already hold memory must stop reading.
    package var isFull: Bool {
        inUse >= limit
    }

    /// Whether all connections must stop reading, except to complete a request.
    ///
    /// Between ``limit`` and this point, a connection that holds no memory may still send a small request. So neither a
    /// large request with precedence nor clients that do not read their replies can lock it out.
    package var isExhausted: Bool {
        inUse >= limit + maxRequestBytes
    }

    /// Bytes that waiting Fetch requests may keep in all: a quarter of what may be in flight, and more on
    /// a machine with more memory.
    package var maxInFetches: Int { max(limit / 4, stateCeiling / 8) }

    /// Whether memory is so short that a connection is served only after its last reply has been sent.
    package var isCrowded: Bool {
        inUse >= limit / 2
    }

    /// The memory in which all logs together may keep their newest records.
    package var tailBytes: Int { ceiling / 16 }

    /// Whether another log may keep its newest records in memory.
    package var hasRoomForTail: Bool { self[.tails] < tailBytes }

    /// What an account holds.
    package subscript(account: MemoryAccount) -> Int {
        accounts[account.rawValue].byteCount.load(ordering: .relaxed)
    }

    /// Counts bytes that are already allocated, without checking a limit; a negative number releases them.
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
    /// The bound for current and former holders of precedence; it leaves a tenth of the limit to small requests.
    private var maxWithPrecedence: Int { limit - limit / 10 + maxRequestBytes }

    /// Counts bytes of a partly received request, if they fit or `holder` can take precedence.
    ///
    /// Even a holder with precedence waits if earlier holders have stalled and still use the memory beyond the limit.
    /// Otherwise each could add a request of the maximum size. That bound does not apply to the rest of a small
    /// request.
    package func admit(
        _ byteCount: Int, for holder: ObjectIdentifier, isSmall: Bool = false, now: Instant
    ) -> Bool {
        let after = used.add(byteCount, ordering: .relaxed).newValue
        let isBeyond = after > maxWithPrecedence && !isSmall
        guard after > limit - limit / 5, isBeyond || !takePrecedence(holder, now: now) else {
            accounts[MemoryAccount.requests.rawValue].byteCount.add(byteCount, ordering: .relaxed)
            return true
        }
        used.subtract(byteCount, ordering: .relaxed)
        return false
    }

    /// Gives up precedence, if `holder` has it.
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

    /// Begins memory-intensive work, or returns false if another thread is doing such work.
    package func beginLarge() -> Bool {
        isLargeTaken.withLock { isTaken in
            defer { isTaken = true }
            return !isTaken
        }
    }

    /// Begins memory-intensive work, after waiting until no other thread does such work.
    ///
    /// The wait is short, because a thread must not block before it calls ``endLarge()``.
    package func awaitLarge() {
        isLargeTaken.wait { isTaken -> Void? in
            guard !isTaken else { return nil }
            isTaken = true
            return ()
        }
    }

    /// Ends memory-intensive work, whose memory must have been freed.
    package func endLarge() {
        isLargeTaken.withLock { $0 = false }
        isLargeTaken.wakeOne()
    }
}

// MARK: - What stays

extension MemoryLedger {
    /// Notes that some of an account's bytes were loaded from a log; a negative number says that they were unloaded.
    ///
    /// The account may always hold these bytes and a fifth more, however small its share is. Existing clients therefore
    /// keep working after a move to a smaller machine or a lower ceiling.
    package func noteLoaded(_ byteCount: Int, in account: MemoryAccount) {
        accounts[account.rawValue].loaded.add(byteCount, ordering: .relaxed)
    }

    /// Returns the most bytes that an account may hold, or nil if it is not an account for state.
    package func maxStateBytes(in account: MemoryAccount) -> Int? {
        guard let share = account.shareOfState else { return nil }
        let loaded = accounts[account.rawValue].loaded.load(ordering: .relaxed)
        return max(stateCeiling / share, loaded + loaded / 5)
    }

    /// Whether an account for state may grow by `byteCount`.
    ///
    /// New state may fill four fifths of the account's share. The rest is reserved for the growth of existing state, so
    /// that established clients keep working when others fill the account. Shrinking is always allowed.
    package func mayKeep(_ byteCount: Int, in account: MemoryAccount, isNew: Bool) -> Bool {
        guard byteCount > 0, let most = maxStateBytes(in: account) else { return true }
        return self[account] + byteCount <= (isNew ? most / 5 * 4 : most)
    }
}
