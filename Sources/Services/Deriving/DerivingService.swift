import Bytes
package import ClusterBroker
package import ClusterController
package import ClusterMetadata
package import KafkaMessages
import KafkaProtocol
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
/// | ``FollowerSleep`` | the leaders of merged tables | lets a follower rest while it is idle or stuck |
/// | ``IdleLinks`` | the leaders of merged tables | wakes the followers that have nothing to do |
/// | ``TableControl`` | the controller | moves a rescaling from phase to phase, and resumes merging |
///
/// It has no thread before a topic needs one.
package final class DerivingService: Service {
    private struct State {
        /// It has the runner.
        var idle: IdleLinks?
        var links: Set<SourceLink> = []
        /// The end of the image for which all links were begun; nil once a link has ended or was held back, since it may be needed again.
        var followedEnd: Offset?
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

    deinit { state.withLock { $0.idle }?.waits.runner.cancelTasks() }

    private func idleLinks(on broker: BrokerCore) -> IdleLinks {
        state.withLock { state in
            if let idle = state.idle { return idle }
            let queue: WorkQueue = WorkQueue(name: "strom-derive", .serial, execution: execution)
            let idle: IdleLinks = IdleLinks(ReplicaWaits(ServiceRunner(on: broker, queue: queue)))
            state.idle = idle
            return idle
        }
    }

    /// Answers another broker's read; `done` is called at most once, on any thread.
    package func answer(
        _ request: ReadSourceRequest, on broker: BrokerCore,
        _ done: @escaping @Sendable (ReadSourceResponse) -> Void
    ) {
        let image: MetadataImage = broker.image
        let job: TableJob? = request.job(in: image)
        if let job, !broker.jobs.mayRun(job, in: image) {
            return done(ReadSourceResponse(errorCode: ErrorCode.brokerNotAvailable.rawValue))
        }
        let waits: ReplicaWaits = idleLinks(on: broker).waits
        waits.runner.start(as: job) { done(try await SourceReader(request, waits).answer()) }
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

    /// Starts a follower for each broker from which a partition that this one leads is derived, and wakes those that the image concerns.
    private func followSources(on broker: BrokerCore) {
        let image: MetadataImage = broker.image
        let mayBegin: Bool = broker.isServing && !image.awaitsUpgrade
        let (knownEnd, idle) = state.withLock {
            (exchange(&$0.followedEnd, with: mayBegin ? image.end : nil), $0.idle)
        }
        guard knownEnd != image.end else { return }
        idle?.review(image)
        guard mayBegin else { return }
        for name in image.derivedTopics.sorted() {
            guard let derivation = image.topics[name].flatMap({ Derivation($0.id, in: image) })
            else { continue }
            guard broker.jobs.mayRun(derivation.job, in: image) else {
                state.withLock { $0.followedEnd = nil }
                continue
            }
            let leaders: [Int32] = derivation.partitions(ledBy: broker.nodeID).map(\.source.leader)
            for leader in Set(leaders).sorted() where leader >= 0 {
                let link: SourceLink = SourceLink(topic: derivation.topic.id, broker: leader)
                begin(link, as: derivation.job, on: broker)
            }
        }
    }

    private func begin(_ link: SourceLink, as job: TableJob, on broker: BrokerCore) {
        let number: Int? = state.withLock { state in
            guard state.links.insert(link).inserted else { return nil }
            state.nextNumber += 1
            state.numbers[link.topic] = state.numbers[link.topic] ?? state.nextNumber
            return state.numbers[link.topic]
        }
        guard let number else { return }
        let idle: IdleLinks = idleLinks(on: broker)
        idle.waits.runner.start(as: job) { [weak self, context] in
            try await SourceFollower(link, connection: number, idle, context).run()
            self?.state.withLock { state in
                state.followedEnd = nil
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
                state.withLock { $0.idle }?.review(round, on: broker)
                guard !broker.image.awaitsUpgrade else { return }
                followSources(on: broker)
                context.proceed(on: broker)
            }
        ]
    }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {
        context.writeMetrics(to: &page)
    }

    package func stop() { state.withLock { $0.idle }?.waits.runner.stop(waitingMs: 1000) }
}

extension ReadSourceRequest {
    /// Returns the job for which another broker reads; nil if this broker does not know its topic.
    fileprivate func job(in image: MetadataImage) -> TableJob? {
        guard let source = image.topics[topicId] else { return nil }
        guard firstEpoch < 0 else { return TableJob(.rescaling, of: source) }
        return image.mergedTable(of: source.name).flatMap { image.topics[$0] }.map {
            TableJob(.merging, of: $0)
        }
    }
}
