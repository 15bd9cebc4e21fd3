import ClusterReplication
import Configuration
import Syscalls

/// The two deadlines of a request: the client's timeout for other brokers, and `request.timeout.ms` for the local disk.
///
/// Apache Kafka waits only for other brokers. Its clients take REQUEST_TIMED_OUT as a sign that another
/// broker is slow, and may send a timeout of 0 if there is no other broker.
struct RequestDeadline {
    /// When the loop must check the request again.
    private(set) var deadline: Instant
    let begun: Instant

    init(timeoutMs: Int32, in loop: LoopContext) {
        begun = loop.now
        deadline = loop.now.advanced(byMilliseconds: Int64(max(timeoutMs, 0)))
    }

    /// Which waits have timed out.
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

    /// Returns which waits have timed out.
    ///
    /// Once the client's timeout has passed, ``deadline`` moves on to the deadline for the local disk.
    mutating func end(in loop: LoopContext) -> End {
        guard loop.isDue(deadline) else { return .nothing }
        let last = begun.advanced(byMilliseconds: loop.configuration.requests.timeoutMs)
        guard !loop.isDue(last) else { return .everything }
        deadline = last
        return .otherBrokers
    }
}
