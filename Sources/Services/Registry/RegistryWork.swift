import ClusterBroker
import ClusterPeers
import KafkaMessages
import KafkaProtocol
import Scheduling
import Syscalls

/// The registry's queue, and the ways back to it from timers and other brokers.
///
/// The registry's parts run only there, one step at a time, and no step waits. The broker is kept only during a step.
final class RegistryWork: Sendable {
    typealias Step = @Sendable () -> Void

    unowned let broker: BrokerCore
    private let queue: WorkQueue

    init(on broker: BrokerCore, _ execution: Execution) {
        self.broker = broker
        queue = WorkQueue(name: "strom-registry", .serial, execution: execution)
    }

    var now: Instant { broker.clock() }

    /// Makes a callback for any thread, which goes on with `step` on the queue.
    func continuing<Value: Sendable>(_ step: @escaping @Sendable (Value) -> Void)
        -> @Sendable (Value) -> Void
    {
        { [weak broker, queue] value in
            queue.add { [weak broker] in
                guard let broker else { return }
                withExtendedLifetime(broker) { step(value) }
            }
        }
    }

    func run(_ step: @escaping Step) { continuing { (_: Void) in step() }(()) }

    /// Runs a step after an eighth of the time since `start`: a commit takes a millisecond, and a failover seconds.
    func retry(since start: Instant, _ step: @escaping Step) {
        let resume = continuing { (_: Void) in step() }
        broker.later(withinMs: 1 + now.milliseconds(since: start) / 8) { resume(()) }
    }

    /// Sends a request to another broker.
    func ask(
        _ node: Int32, _ request: AskRegistryRequest, timeoutMs: Int64 = 2000,
        _ done: @escaping @Sendable (Result<AskRegistryResponse, PeerFailure>) -> Void
    ) {
        let isChange = request.question == Question.change.rawValue
        broker.askBroker(
            node, request, over: isChange ? .schemaChanges : .schemaQuestions, timeoutMs: timeoutMs,
            continuing(done))
    }

    func stop() { queue.stop() }
}

/// What an AskRegistry request asks for.
enum Question: Int8 {
    /// The committed records behind a position, of the leader of `_schemas`.
    case page
    /// That this leader decides a change.
    case change
    /// Whether the group of other registries has members, of its coordinator.
    case members
}

extension AskRegistryRequest {
    init(_ question: Question) {
        self.init()
        self.question = question.rawValue
    }
}

extension AskRegistryResponse {
    init(refusing code: ErrorCode) {
        self.init()
        errorCode = code.rawValue
    }
}
