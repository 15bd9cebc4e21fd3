import Bytes
package import ClusterBroker
package import ClusterController
package import ClusterMetadata
package import KafkaMessages
import Scheduling
import ServiceToolkit
import Syscalls
package import Telemetry

/// Keeps logs that are derived from another log and have its offsets: merged tables, and the children of a rescaling.
///
/// | part | runs on | does |
/// |---|---|---|
/// | ``SourceFollower`` | the leaders of derived partitions | reads their sources, and appends what follows from them |
/// | ``SourceReader`` | the leaders of the sources | answers those reads |
/// | ``TableControl`` | the controller | moves a rescaling from phase to phase, and resumes merging |
///
/// It has no thread before a topic needs one.
package final class DerivingService: Service {
    private struct State {
        var runner: ServiceRunner?
        var links: Set<SourceLink> = []
        /// A number for each topic's connections.
        var numbers: [Uuid: Int] = [:]
        var nextNumber: Int = 0
    }

    private let context: DerivingContext
    private let execution: Execution
    private let state: Lock<State> = Lock(State())

    /// The service of every node.
    package static var factory: ServiceFactory {
        ServiceFactory(metrics: DerivingContext.metrics) { DerivingService($0) }
    }

    private init(_ context: ServiceContext) {
        self.context = DerivingContext(context)
        execution = context.execution
    }

    deinit { state.withLock { $0.runner }?.cancelTasks() }

    private func runner(on broker: BrokerCore) -> ServiceRunner {
        state.withLock { state in
            let runner: ServiceRunner =
                state.runner
                ?? ServiceRunner(
                    on: broker,
                    queue: WorkQueue(name: "strom-derive", .serial, execution: execution))
            state.runner = runner
            return runner
        }
    }

    /// Answers another broker's read; `done` is called at most once, on any thread.
    package func answer(
        _ request: ReadSourceRequest, on broker: BrokerCore,
        _ done: @escaping @Sendable (ReadSourceResponse) -> Void
    ) {
        let runner: ServiceRunner = runner(on: broker)
        runner.start { done(try await SourceReader(request, runner).answer()) }
    }

    /// Answers on the controller, with the offset of the metadata that must be committed first; nil on other nodes.
    package func answer(
        _ request: ControlTableRequest, within allowance: MutationAllowance, on broker: BrokerCore
    )
        -> Controller.Decision<Result<ControlTableResponse, ClusterError>>?
    {
        let decision = context.control.answer(request, within: allowance, on: broker)
        guard request.keepsMovedKeys, !request.validateOnly, let decision,
            case .success = decision.value
        else { return decision }
        let kept = try? broker.controller.decide(now: broker.wallTime) {
            $0.keepMovedKeys(of: request.topic)
        }
        return kept.map {
            .init(value: decision.value, offset: $0.offset, allowance: decision.allowance)
        }
    }

    /// Starts a follower for each broker from which a partition that this one leads is derived.
    private func followSources(on broker: BrokerCore) {
        let image: MetadataImage = broker.image
        guard !image.derivedTopics.isEmpty, broker.isServing, !image.awaitsUpgrade else { return }
        for name in image.derivedTopics.sorted() {
            guard let derivation = image.topics[name].flatMap({ Derivation($0.id, in: image) })
            else { continue }
            let leaders: [Int32] = derivation.partitions(ledBy: broker.nodeID).map(\.source.leader)
            for leader in Set(leaders).sorted() where leader >= 0 {
                begin(SourceLink(topic: derivation.topic.id, broker: leader), on: broker)
            }
        }
    }

    private func begin(_ link: SourceLink, on broker: BrokerCore) {
        let number: Int? = state.withLock { state in
            guard state.links.insert(link).inserted else { return nil }
            state.nextNumber += 1
            state.numbers[link.topic] = state.numbers[link.topic] ?? state.nextNumber
            return state.numbers[link.topic]
        }
        guard let number else { return }
        let runner: ServiceRunner = runner(on: broker)
        runner.start { [weak self, context] in
            try await SourceFollower(link, connection: number, runner, context).run()
            self?.state.withLock { state in
                state.links.remove(link)
                if !state.links.contains(where: { $0.topic == link.topic }) {
                    state.numbers[link.topic] = nil
                }
            }
        }
    }

    // MARK: Service

    package func imageChanged(on broker: BrokerCore) { followSources(on: broker) }

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask { [self] round in
                context.round.withLock { $0 = round }
                guard !broker.image.awaitsUpgrade else { return }
                followSources(on: broker)
                context.proceed(on: broker)
            }
        ]
    }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {
        context.writeMetrics(to: &page)
    }

    package func stop() { state.withLock { $0.runner }?.stop(waitingMs: 1000) }
}
