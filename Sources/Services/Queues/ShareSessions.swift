package import Bytes
import KafkaProtocol
import Syscalls
import Telemetry

/// A partition as share consumers name it.
package struct ShareTarget: Hashable, Sendable {
    package let topicID: Uuid
    package let partition: Int32

    package init(_ topicID: Uuid, _ partition: Int32) {
        self.topicID = topicID
        self.partition = partition
    }
}

/// A member of a share group.
package struct ShareConsumerID: Hashable, Sendable {
    package let groupID: String
    package let memberID: String
    /// Tells apart the sessions of a member that knows this broker by several ids, as through a relay.
    private let route: Int

    package init(groupID: String, memberID: String, route: Int = -1) {
        self.route = route
        self.groupID = groupID
        self.memberID = memberID
    }
}

/// What a broker knows of a share consumer; it ends with the connection that began it.
package struct ShareSession: Sendable {
    package let owner: LockOwner
    package fileprivate(set) var targets: [ShareTarget] = []
    /// How many of the last targets no fetch has read yet.
    package fileprivate(set) var newCount: Int = 0
    /// How many fetches of the session have read records.
    package fileprivate(set) var turn: Int = 0
    /// The session epoch that the next request must have.
    fileprivate var epoch: Int32 = 0
    fileprivate let connection: ObjectIdentifier
    /// The connection of the last request; a client may acknowledge over another connection than it fetches.
    fileprivate var lastConnection: ObjectIdentifier?

    /// The connections that use the session.
    fileprivate var connections: [ObjectIdentifier] { [connection, lastConnection ?? connection] }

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
        targets = kept + new
        newCount = min(newCount, kept.count) + new.count
    }
}

/// The share sessions of all loops.
package final class ShareSessions: Sendable {
    private struct State {
        private(set) var sessions: [ShareConsumerID: ShareSession] = [:]
        /// The consumers whose sessions a connection has begun, or has had the last request of.
        private(set) var users: [ObjectIdentifier: Set<ShareConsumerID>] = [:]
        var begun: Int = 0

        /// Replaces the session of a consumer; nil ends it.
        mutating func set(_ session: ShareSession?, of consumer: ShareConsumerID) {
            let old: ShareSession? = sessions[consumer]
            sessions[consumer] = session
            guard
                old?.connection != session?.connection
                    || old?.lastConnection != session?.lastConnection
            else { return }
            for connection in old?.connections ?? [] {
                users[connection]?.remove(consumer)
                if users[connection]?.isEmpty == true { users[connection] = nil }
            }
            for connection in session?.connections ?? [] {
                users[connection, default: []].insert(consumer)
            }
        }
    }

    private let state = Lock(State())
    private let limit: Int
    private let memory: MemoryLedger

    /// Each request takes memory for all partitions of its session, even if it names none, so their number is limited.
    private static let maxTargets = 20_000

    init(limit: Int, _ memory: MemoryLedger) {
        self.limit = limit
        self.memory = memory
    }

    var count: Int { state.withLock { $0.sessions.count } }

    /// Checks a request's epoch, and applies its changes to the session.
    ///
    /// The epoch 0 begins a new session, in which the member keeps its locks. The epoch -1 only looks the session up.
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
            session.lastConnection = connection
            let growth = session.byteCount(of: consumer) - (old?.byteCount(of: consumer) ?? 0)
            guard session.targets.count <= Self.maxTargets,
                old != nil || state.sessions.count < limit,
                memory.mayKeep(growth, in: .shares, isNew: true)
            else { throw ShareFailure(.shareSessionLimitReached) }
            memory.enter(growth, in: .shares)
            var next = session
            if reads {
                next.newCount = 0
                next.turn = session.turn + 1
            }
            state.set(next, of: consumer)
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
            state.set(nil, of: consumer)
            return session
        }
    }

    /// The sessions that a connection has begun, or has had the last request of.
    func using(_ connection: ObjectIdentifier) -> [ShareConsumerID: ShareSession] {
        state.withLock { state in
            state.users[connection, default: []].reduce(into: [:]) { $0[$1] = state.sessions[$1] }
        }
    }
}
