package import Bytes
import KafkaProtocol
import Syscalls
import Telemetry

/// A partition as share consumers name it.
package struct ShareTarget: Hashable, Sendable {
    package let topicID: Uuid
    package let partition: Int32

    package init(_ topicID: Uuid, _ partition: Int32) {
        (self.topicID, self.partition) = (topicID, partition)
    }
}

/// A member of a share group.
package struct ShareConsumerID: Hashable, Sendable {
    package let groupID: String
    package let memberID: String

    package init(groupID: String, memberID: String) {
        (self.groupID, self.memberID) = (groupID, memberID)
    }
}

/// What a broker knows of a share consumer; it ends with the connection that began it.
package struct ShareSession: Sendable {
    package let owner: LockOwner
    package fileprivate(set) var targets: [ShareTarget] = []
    /// No fetch has read so many targets at the end.
    package fileprivate(set) var newCount: Int = 0
    /// How many fetches have read.
    package fileprivate(set) var turn: Int = 0
    /// That of the next request.
    fileprivate var epoch: Int32 = 0
    fileprivate let connection: ObjectIdentifier

    fileprivate func byteCount(of consumer: ShareConsumerID) -> Int {
        256 + consumer.groupID.utf8.count + targets.capacity * MemoryLayout<ShareTarget>.stride
    }

    fileprivate mutating func advance(
        adding added: [ShareTarget], forgetting forgotten: [ShareTarget]
    ) {
        epoch = epoch == .max ? 1 : epoch + 1
        guard !forgotten.isEmpty || !added.isEmpty && added != targets else { return }
        var known = Set(forgotten)
        let kept = targets.filter { known.insert($0).inserted }
        let new = added.filter { known.insert($0).inserted }
        (targets, newCount) = (kept + new, min(newCount, kept.count) + new.count)
    }
}

/// The share sessions of all loops.
package final class ShareSessions: Sendable {
    private let state = Lock<(sessions: [ShareConsumerID: ShareSession], begun: Int)>(([:], 0))
    private let limit: Int
    private let memory: MemoryLedger

    /// Each request of a session takes memory for all its partitions, also if it names none.
    private static let mostTargets = 20_000

    init(limit: Int, _ memory: MemoryLedger) {
        (self.limit, self.memory) = (limit, memory)
    }

    var count: Int { state.withLock { $0.sessions.count } }

    /// Takes a request into its session.
    ///
    /// The epoch 0 begins one, and the member keeps its locks. The epoch -1 only finds it.
    package func advance(
        _ consumer: ShareConsumerID, epoch: Int32, on connection: ObjectIdentifier,
        adding added: [ShareTarget] = [], forgetting forgotten: [ShareTarget] = [],
        reads: Bool = false
    ) throws(ShareFailure) -> ShareSession {
        try state.withLock { state throws(ShareFailure) in
            let old = state.sessions[consumer]
            if epoch == 0 { state.begun += 1 }
            let owner = old?.owner ?? LockOwner(number: state.begun)
            guard
                var session = epoch == 0 ? ShareSession(owner: owner, connection: connection) : old
            else {
                throw ShareFailure(.shareSessionNotFound)
            }
            guard epoch != -1 else { return session }
            guard epoch == session.epoch else { throw ShareFailure(.invalidShareSessionEpoch) }
            session.advance(adding: added, forgetting: forgotten)
            let growth = session.byteCount(of: consumer) - (old?.byteCount(of: consumer) ?? 0)
            guard session.targets.count <= Self.mostTargets,
                old != nil || state.sessions.count < limit,
                memory.mayKeep(growth, in: .shares, isNew: true)
            else { throw ShareFailure(.shareSessionLimitReached) }
            memory.enter(growth, in: .shares)
            var next = session
            if reads { (next.newCount, next.turn) = (0, session.turn + 1) }
            state.sessions[consumer] = next
            return session
        }
    }

    /// Ends a session; if a connection is given, only one that it began.
    func remove(_ consumer: ShareConsumerID, on connection: ObjectIdentifier?) -> ShareSession? {
        state.withLock { state in
            guard let session = state.sessions[consumer],
                connection ?? session.connection == session.connection
            else { return nil }
            memory.enter(-session.byteCount(of: consumer), in: .shares)
            return state.sessions.removeValue(forKey: consumer)
        }
    }

    func consumers(on connection: ObjectIdentifier) -> [ShareConsumerID] {
        state.withLock { $0.sessions.compactMap { $1.connection == connection ? $0 : nil } }
    }
}
