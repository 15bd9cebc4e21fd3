package import Configuration
package import KafkaProtocol
import Syscalls
package import Telemetry

/// The fetch sessions of a broker, open to all its connections (KIP-227).
///
/// There are at most as many as `max.incremental.fetch.session.cache.slots` says, with bounded
/// memory in all. If there is no room for a new session, sessions end that were unused for two minutes, or that
/// are older and smaller (``SessionTable``). If that does not help, the client goes on without a session.
package final class FetchSessions: Sendable {
    private let table: Lock<SessionTable>

    /// Room for `slots` sessions that take `byteLimit` bytes in all, entered in `memory`.
    package init(
        slots: Int, byteLimit: Int, random: any RandomNumberGenerator & Sendable,
        memory: MemoryLedger? = nil
    ) {
        table = Lock(
            SessionTable(slots: slots, byteLimit: byteLimit, memory: memory, random: random))
    }

    /// Room for as many sessions as a broker's configuration says, in an eighth of its memory.
    package convenience init(
        _ configuration: BrokerConfiguration, memory: MemoryLedger,
        random: any RandomNumberGenerator & Sendable
    ) {
        self.init(
            slots: configuration.requests.maxFetchSessions,
            byteLimit: memory.ceiling / 8, random: random, memory: memory)
    }

    /// How many sessions there are.
    package var count: Int { table.withLock { $0.count } }

    /// The result of applying a Fetch request to its session: an error, or a fetch to read.
    enum Opening {
        case refused(ErrorCode)
        case begun(FetchStep)
    }

    /// A fetch that may be read and answered.
    enum FetchStep: Sendable {
        case sessionless
        /// The answer opens a session, if there is room.
        case first(namesTopicsByID: Bool, isPrivileged: Bool)
        case later(FetchSession, epoch: Int32)
    }

    /// The session's part of a response: an error, or the session id and which partitions to include.
    package enum Conclusion: Sendable {
        case refused(ErrorCode)
        /// The response has all partitions.
        case whole(sessionID: Int32)
        /// The response has only the partitions whose outcomes are marked as news.
        case news(sessionID: Int32)
    }

    /// The session fields of a Fetch request.
    package struct Claim: Sendable {
        package var id: Int32
        package var epoch: Int32
        package var namesTopicsByID: Bool
        /// Whether a broker asks.
        package var isPrivileged = false
        package var forgotten: [(topic: RequestedTopic, partition: Int32)] = []

        package init(id: Int32, epoch: Int32, namesTopicsByID: Bool) {
            self.id = id
            self.epoch = epoch
            self.namesTopicsByID = namesTopicsByID
        }
    }
}

// MARK: - One fetch

extension FetchSessions {
    /// Begins a fetch that is sessionless, full or incremental (FS-1 … FS-6).
    ///
    /// `targets` has the partitions that the request names, and afterwards those to read, in their order.
    func open(_ claim: Claim, targets: inout [FetchTarget], now: Instant) -> Opening {
        guard claim.epoch > 0 else {
            if claim.id != 0 { close(claim.id) }
            guard claim.epoch == 0 else { return .begun(.sessionless) }
            return .begun(
                .first(namesTopicsByID: claim.namesTopicsByID, isPrivileged: claim.isPrivileged))
        }
        guard let session = table.withLock({ $0[claim.id] }) else {
            return .refused(.fetchSessionIdNotFound)
        }
        let step = session.advance(
            epoch: claim.epoch, namesTopicsByID: claim.namesTopicsByID, targets: &targets,
            forgotten: claim.forgotten)
        switch step {
        case .refused(let error): return .refused(error)
        case .emptied:
            close(claim.id)
            return .begun(.sessionless)
        case .advanced(let size):
            guard table.withLock({ $0.touch(claim.id, size: size, now: now) }) else {
                return .refused(.fetchSessionIdNotFound)
            }
            return .begun(.later(session, epoch: claim.epoch))
        }
    }

    /// Records the results of the reads in the session, creating it for a full fetch, and selects the
    /// partitions to send.
    ///
    /// `outcomes` has one entry for each of `targets`; a sessionless fetch needs none.
    func conclude(
        _ step: FetchStep, _ targets: [FetchTarget], _ outcomes: inout [FetchOutcome], now: Instant
    ) -> Conclusion {
        switch step {
        case .sessionless: return .whole(sessionID: 0)
        case .first(let namesTopicsByID, let isPrivileged):
            let size = FetchSession.Size(targets)
            let id = table.withLock {
                $0.makeRoom(for: size, isPrivileged: isPrivileged, now: now)
            }
            guard let id else { return .whole(sessionID: 0) }
            let session = FetchSession(
                id: id, namesTopicsByID: namesTopicsByID, targets: targets,
                outcomes: outcomes)
            let isKept = table.withLock {
                $0.add(session, isPrivileged: isPrivileged, now: now)
            }
            return .whole(sessionID: isKept ? id : 0)
        case .later(let session, let epoch):
            guard session.conclude(epoch: epoch, targets, &outcomes) else {
                return .refused(.invalidFetchSessionEpoch)
            }
            return .news(sessionID: session.id)
        }
    }

    /// Concludes a throttled fetch, which gets no records; its session is unchanged, and no new one is created.
    func putOff(_ step: FetchStep) -> Conclusion {
        guard case .later(let session, let epoch) = step else { return .whole(sessionID: 0) }
        return session.isLast(epoch: epoch)
            ? .whole(sessionID: session.id) : .refused(.invalidFetchSessionEpoch)
    }

    /// The partitions of a session.
    func targets(of id: Int32) -> [FetchTarget] { table.withLock { $0[id] }?.targets ?? [] }

    /// Ends a session.
    package func close(_ id: Int32) {
        table.withLock { $0.remove(id) }
    }
}
