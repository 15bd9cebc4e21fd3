import ClusterReplication
import Configuration
import Syscalls

/// Until when a request waits: for other brokers as long as its client says, for this broker's own disk as long
/// as `request.timeout.ms` lets it.
///
/// Apache Kafka waits for other brokers only. Its clients take REQUEST_TIMED_OUT as a sign that another broker is
/// slow, and may send a time-out of 0 where there is none.
struct RequestDeadline {
    /// When the request must be asked again.
    private(set) var deadline: Instant
    private let begun: Instant

    init(timeoutMs: Int32, in loop: LoopContext) {
        begun = loop.now
        deadline = loop.now.advanced(byMilliseconds: Int64(max(timeoutMs, 0)))
    }

    /// What is not waited for any longer.
    enum End {
        case nothing
        case otherBrokers
        case everything

        /// Whether it is too late for what this replica still has to do.
        func covers(_ replica: Replica) -> Bool {
            switch self {
            case .nothing: false
            case .otherBrokers: replica.awaitsOthers
            case .everything: true
            }
        }
    }

    /// Says what is too late by now.
    ///
    /// When the client's time is up, the disk has the rest of its own.
    mutating func end(in loop: LoopContext) -> End {
        guard loop.isDue(deadline) else { return .nothing }
        let last = begun.advanced(byMilliseconds: loop.configuration.requests.timeoutMs)
        guard !loop.isDue(last) else { return .everything }
        deadline = last
        return .otherBrokers
    }
}
