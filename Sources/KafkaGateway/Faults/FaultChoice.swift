import Syscalls

/// Which fault takes the request that a connection is about to begin.
///
/// Another broker may have to count the request first. It then stays in its connection's buffer, like one that has found
/// no memory, and is begun again. So it is counted only once, and no later request overtakes it.
final class FaultChoice: Sendable {
    private let faults: FaultTable
    /// Nil while the faults are counting.
    private let result: Lock<FaultTable.Entry??> = Lock(nil)

    init(among entries: [FaultTable.Entry], of faults: FaultTable) {
        self.faults = faults
        faults.choose(among: entries[...]) { [self] taken in result.withLock { $0 = .some(taken) } }
    }

    /// The connection has ended before the request could begin.
    deinit {
        if let taken = taken { faults.giveBack(taken.id) }
    }

    var isMade: Bool { result.withLock { $0 != nil } }

    var taken: FaultTable.Entry? { result.withLock { $0 ?? nil } }

    /// Notes that the request has begun.
    func use() { result.withLock { $0 = .some(nil) } }
}
