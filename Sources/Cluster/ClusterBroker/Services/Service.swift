package import ClusterMetadata
package import ClusterReplication
package import Configuration
package import EventLoop
package import LogEngine
package import Scheduling
package import Syscalls
package import Telemetry

/// A feature that runs in a broker, beside metadata, replication and the coordinators.
///
/// The broker knows its services only through this protocol; `Sources/Server/Services.swift` lists them. A service
/// owns its state. It starts no thread before it has work, and it does not keep the broker, which keeps it. Each
/// requirement has a default that does nothing.
///
/// - **A job on a partition's leader** is one of the ``tasks(of:)``. It goes through `broker.replicas.inUse`, takes those whose
///   `status.isLeader`, and hands what may block to a `WorkQueue` with the ``ServiceContext/execution``. A
///   `BlockingThrottler` limits its rate.
/// - **A request of Kafka's protocol** reaches a service from its API in `ServiceApis`, which calls ``LocalBroker/service(_:)``.
/// - **A request over HTTP** reaches it through one of its ``routes(of:)``.
package protocol Service: AnyObject, Sendable {
    /// What the service does periodically; the broker asks once, when it starts.
    ///
    /// The tasks run in this order on the thread that looks after files. They may keep `broker`.
    func tasks(of broker: BrokerCore) -> [PeriodicTask]

    /// Gives it the broker with all its parts, before any task runs; the broker owns the service, so keep it weakly.
    func attach(to broker: LocalBroker)

    /// Tells of a replica that was opened, or whose partition or settings have changed.
    ///
    /// The replica takes its new role after the call. The thread that publishes images calls it, so it must not wait.
    /// At a start several threads call it at once, for different replicas. The image is not published yet, so
    /// keep what a task must look at in ``ImageNotes``.
    func follow(
        _ replica: Replica, _ partition: PartitionImage, _ configuration: TopicConfiguration,
        in image: MetadataImage)

    /// Tells that a new image may be in force; the thread that publishes images calls it, so it must not wait.
    func imageChanged(on broker: BrokerCore)

    /// Throws if this broker cannot serve the cluster; it is called only before a broker's very first registration.
    func checkFirstJoin(of image: MetadataImage) throws(ClusterError)

    /// Why clients should not be sent to this broker; `/readyz` tells it to anybody, so it names no topic.
    var whyNotReady: String? { get }

    /// Returns the service's HTTP routes, which follow the broker's own; it is not called without an admin listener.
    func routes(of broker: BrokerCore) -> [HttpRoute]

    /// Writes the ``ServiceFactory/metrics``, in their order.
    func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage)

    /// Ends the service's work, within a second or two.
    ///
    /// Requests and tasks have ended, and the logs are still open. Services stop in the reverse order of their list.
    func stop()
}

extension Service {
    package func tasks(of broker: BrokerCore) -> [PeriodicTask] { [] }

    package func follow(
        _ replica: Replica, _ partition: PartitionImage, _ configuration: TopicConfiguration,
        in image: MetadataImage
    ) {}

    package func attach(to broker: LocalBroker) {}
    package func imageChanged(on broker: BrokerCore) {}

    package func checkFirstJoin(of image: MetadataImage) throws(ClusterError) {}

    package var whyNotReady: String? { nil }

    package func routes(of broker: BrokerCore) -> [HttpRoute] { [] }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {}

    package func stop() {}
}

/// Makes a service when a broker starts, before its logs are opened.
package struct ServiceFactory: Sendable {
    /// The service's rows in the table of metrics.
    package let metrics: [Metric]
    let make: @Sendable (ServiceContext) throws(Errno) -> (any Service)?

    /// `make` returns nil if this broker does without the service.
    package init(
        metrics: [Metric] = [],
        _ make: @escaping @Sendable (ServiceContext) throws(Errno) -> (any Service)?
    ) {
        self.metrics = metrics
        self.make = make
    }
}

/// What a service is made with.
///
/// A service that takes time, files, random numbers and threads only from here runs in the simulation.
package struct ServiceContext: Sendable {
    /// What the broker was started with.
    package let configuration: BrokerConfiguration
    package let clock: @Sendable () -> Instant
    /// The files of the data directory with the metadata log.
    package let files: OpenFiles
    /// Each service gets a copy in the same state.
    package let random: any RandomNumberGenerator & Sendable
    /// Who does the work of the service's queues.
    package let execution: Execution
    /// A service that holds memory opens an account in it.
    package let memory: MemoryLedger
    /// Counts the bytes that producers write, so that background work can make way for them.
    package let produced: ChangeCount
    package let log: Log
    package let alerts: NodeAlerts
}

extension BrokerCore {
    /// Returns the service of a type; nil if this broker does not run it.
    ///
    /// It searches and casts, so do not call it on the produce or fetch path.
    package func service<Wanted: Service>(_ type: Wanted.Type) -> Wanted? {
        for case let service as Wanted in services { return service }
        return nil
    }
}

extension LocalBroker {
    /// See ``BrokerCore/service(_:)``.
    package func service<Wanted: Service>(_ type: Wanted.Type) -> Wanted? { core.service(type) }
}
