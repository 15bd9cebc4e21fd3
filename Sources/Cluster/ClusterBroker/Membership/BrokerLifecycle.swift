import KafkaProtocol
import Syscalls

/// The life cycle of this broker in a cluster (KIP-631).
///
/// The broker registers with the active controller, sends heartbeats, and asks for a controlled shutdown before it
/// ends. Only one request to the controller is in flight at a time.
struct BrokerLifecycle: Sendable, Equatable {
    enum Stage: Equatable {
        /// Nothing is sent: the broker is alone, or does not take part yet.
        case idle
        case registering
        /// Registered, and not used by clients yet.
        case fenced
        case active
        /// Waits until others lead its partitions.
        case leaving
        case ended
    }

    enum Request: Equatable {
        case registration
        case heartbeat(epoch: Int64, wantsShutdown: Bool)
    }

    private(set) var stage = Stage.idle
    /// The broker epoch that the controller has assigned; -1 before registration.
    private(set) var epoch: Int64 = -1
    /// When the next request is due; nil while one is under way, or none is needed.
    private(set) var deadline: Instant?
    private let heartbeatMs: Int64
    /// The error of the last request, kept so that a repeated error is reported only once.
    private(set) var lastError: ErrorCode?

    /// Whether another broker has this one's id.
    var isDuplicate: Bool { lastError == .duplicateBrokerRegistration }

    /// The delay before a retry, and between heartbeats while the broker is fenced or leaving.
    private static let retryMs: Int64 = 100

    init(heartbeatMs: Int64) {
        self.heartbeatMs = heartbeatMs
    }

    // MARK: Transitions

    /// Starts the registration with the controller.
    mutating func begin(at now: Instant) {
        guard stage == .idle else { return }
        stage = .registering
        deadline = now
    }

    /// Notes that the broker was registered without a request, because it is alone.
    mutating func resume(epoch: Int64) { self.epoch = epoch }

    /// Begins to send heartbeats for a broker that was registered already.
    mutating func accompany(at now: Instant) {
        guard stage == .idle, epoch >= 0 else { return }
        stage = .active
        deadline = now
    }

    /// Starts the controlled shutdown; a broker that is not fenced or active ends at once.
    mutating func leave(at now: Instant) {
        guard stage == .fenced || stage == .active else {
            stage = .ended
            deadline = nil
            return
        }
        stage = .leaving
        deadline = now
    }

    /// Makes the next heartbeat due at once: something has changed that the controller should know.
    mutating func hurry(at now: Instant) {
        if let deadline { self.deadline = min(deadline, now) }
    }

    /// Makes a heartbeat due at once, also if one is under way: the former controller may never answer that.
    mutating func turnToNewController(at now: Instant) {
        if stage == .active { deadline = now }
    }

    // MARK: Requests

    /// Takes the request that is due.
    mutating func takeRequest(at now: Instant) -> Request? {
        guard let deadline, deadline <= now else { return nil }
        self.deadline = nil
        switch stage {
        case .idle, .ended: return nil
        case .registering: return .registration
        case .fenced, .active, .leaving:
            return .heartbeat(epoch: epoch, wantsShutdown: stage == .leaving)
        }
    }

    mutating func registered(epoch: Int64, at now: Instant) {
        self.epoch = epoch
        lastError = nil
        if stage == .registering { stage = .fenced }
        deadline = now
    }

    mutating func answered(isFenced: Bool, mayEnd: Bool, at now: Instant) {
        lastError = nil
        switch stage {
        case .fenced, .active:
            stage = isFenced ? .fenced : .active
            deadline = now.advanced(byMilliseconds: isFenced ? Self.retryMs : heartbeatMs)
        case .leaving:
            if mayEnd { stage = .ended }
            deadline = mayEnd ? nil : now.advanced(byMilliseconds: Self.retryMs)
        case .idle, .registering, .ended: break
        }
    }

    /// Notes that the request failed; nil if the controller did not answer.
    ///
    /// - Returns: whether this is new.
    mutating func failed(_ error: ErrorCode?, at now: Instant) -> Bool {
        defer { lastError = error }
        deadline = stage == .ended ? nil : now.advanced(byMilliseconds: Self.retryMs)
        if error == .staleBrokerEpoch || error == .brokerIdNotRegistered, stage != .leaving {
            // The controller has forgotten this incarnation, or another one came after it.
            stage = .registering
        }
        return error != nil && error != lastError
    }
}
