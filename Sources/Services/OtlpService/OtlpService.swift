package import ClusterBroker
import Configuration
import Scheduling
package import Syscalls
package import Telemetry

/// Pushes the metrics of the broker and of its clients to a collector, by OTLP over HTTP.
///
/// A broker without an endpoint does not have this service.
package final class OtlpService: Service {
    /// Begins the broker's page of metrics, and returns a function that yields its pieces; nil if there is no page now.
    package typealias Page = @Sendable () -> (@Sendable () -> [UInt8]?)?

    package static let factory: ServiceFactory = ServiceFactory(metrics: OtlpCounts.metrics) {
        context in
        context.configuration.otlp.map { OtlpService($0, context) }
    }

    private let settings: OtlpConfiguration
    private let outbox: Outbox
    private let log: Log

    private init(_ settings: OtlpConfiguration, _ context: ServiceContext) {
        self.settings = settings
        outbox = Outbox(limit: settings.queueByteCount, context.memory.openAccount("otlp"))
        log = context.log
    }

    /// Starts the thread that pushes; the broker's counters have begun at `start`.
    ///
    /// It is detached, because a collector may keep it for longer than a stop may take.
    package func start(
        _ broker: LocalBroker, version: String, since start: Timestamp, _ page: @escaping Page
    ) throws(Errno) {
        var attributes = [
            "service.name": "strom", "service.version": version,
            "service.instance.id": "\(broker.clusterID)-\(broker.nodeID)",
            "host.name": Process.hostName,
            "kafka.cluster.id": broker.clusterID, "kafka.node.id": "\(broker.nodeID)",
        ]
        for (name, value) in settings.attributes { attributes[name] = value }
        if let problem = Collector.unusedCertificates(in: settings) { log.warning(problem) }
        let translation = PageTranslation(attributes, version: version, since: start)
        try ThreadGroup.startDetached(name: "strom-otlp") { [settings, outbox, log] in
            Pusher(Collector(settings, version: version), outbox, page, translation, log).run(
                everyMs: settings.intervalMs)
        }
    }

    /// Takes what ``ClientPayload`` has made of a push; `sender` stands for the client's connection.
    ///
    /// It never waits for the collector.
    package func forward(_ metrics: [UInt8], from sender: Int) {
        if !metrics.isEmpty { outbox.add(metrics, from: sender) }
    }

    /// Counts a push that had a ``ClientPayload/Flaw``.
    package func noteRefusal() { outbox.counts.refused.add(1) }

    /// Asks for a last push, while the event loops can still report their figures.
    package func finish() { outbox.close() }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {
        outbox.counts.write(to: &page)
    }
}
