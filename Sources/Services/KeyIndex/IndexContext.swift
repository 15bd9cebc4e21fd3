import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import KeyValueStores
import LogEngine
import Syscalls
import Telemetry

/// What the parts of the service share: the store, the alerts and the metrics.
final class IndexContext: Sendable {
    /// The counters, in the order of the metrics.
    enum Counter: Int, CaseIterable {
        case records, lookups, rebuilds
    }

    let store: IndexStore
    let followerHolds: FollowerHolds = FollowerHolds()
    let agenda: IndexAgenda = IndexAgenda()
    let log: Log
    private let alerts: NodeAlerts
    private let counts: Lock<[Int64]> = Lock(Counter.allCases.map { _ in 0 })

    init(_ kind: any KeyValueStore.Type, _ context: ServiceContext) {
        store = IndexStore(kind, context)
        log = context.log
        alerts = context.alerts
    }

    func count(_ counter: Counter, _ number: Int64) {
        counts.withLock { $0[counter.rawValue] += number }
    }

    /// Raises the alert for a partition or for the store's folder; nil clears it.
    func note(_ reason: String?, of subject: String) {
        let problem: String? = reason.map { "the index of keys fails for \(subject): \($0)" }
        let hasChanged: Bool = alerts.set(
            .failingIndex, subject: subject, problem: problem,
            advice:
                "Lookups fail meanwhile; producers and consumers do not. Remove the cause, and the broker goes on.",
            log: log, isError: true)
        if hasChanged, problem == nil { log.info("an index no longer fails", ["of": subject]) }
    }

    func problem(of subject: String) -> String? { alerts.problem(.failingIndex, subject: subject) }

    /// Returns the topics in which a lookup could fail if this broker led its replicas; no move of leaders mends a paused index.
    func unfinishedTopics(on broker: BrokerCore) -> Set<Uuid> {
        let image: MetadataImage = broker.image
        let topics: [TopicImage] =
            agenda.unsettled(at: image.offset)?.compactMap { image.topics[$0] }
            ?? Array(image.topics.all)
        let unfinished: [TopicImage] = topics.filter { topic in
            topic.definition.index != nil
                && broker.jobs.pause(of: TableJob(.index, of: topic), in: image) == nil
                && (0..<Int32(topic.partitions.count)).contains {
                    isUnfinished($0, of: topic, on: broker)
                }
        }
        return Set(unfinished.map(\.id))
    }

    /// Whether a lookup could fail in a partition for want of its index.
    func isUnfinished(_ partition: Int32, of topic: TopicImage, on broker: BrokerCore) -> Bool {
        guard let replica = broker.replica(of: topic.id, partition) else { return false }
        let end: Offset = replica.status.lastStableOffset
        guard let mark = store.view.topics[topic.id]?.partitions[partition] else {
            return replica.status.endOffset > .zero
        }
        return mark.isFirstPass || !mark.toReindex.isEmpty
            || end.rawValue - mark.next.rawValue > Lookup.maxLag
            || problem(of: "\(topic.name)-\(partition)") != nil
    }

    /// Writes the metrics; `context` is nil on a broker that has never had an index.
    static func writeMetrics(
        _ context: IndexContext?, of broker: BrokerCore, to page: inout MetricsPage
    ) {
        let view = context?.store.view ?? IndexStore.View()
        let counts = context?.counts.withLock { $0 } ?? Counter.allCases.map { _ in 0 }
        let values =
            counts + [
                Int64(view.store?.byteCount ?? 0),
                Int64(broker.alerts.all(of: .failingIndex).count),
            ]
        for (metric, value) in zip(metrics, values) {
            page.begin(metric)
            page.sample(value: value)
        }
        page.begin(metrics[values.count])
        var lags: [String: Int64] = [:]
        for (topic, checkpoint) in view.topics {
            for mark in checkpoint.partitions.values {
                guard let replica = broker.replica(of: topic, mark.partition) else { continue }
                lags[replica.partition.topic, default: 0] +=
                    max(
                        replica.status.lastStableOffset.rawValue - mark.next.rawValue, 0)
                    + mark.toReindexCount
            }
        }
        for topic in lags.keys.sorted() { page.sample(topic, value: lags[topic] ?? 0) }
    }

    static let metrics: [Metric] = [
        Metric(
            "strom_index_records_total", .counter,
            help: "Records that this broker has entered in its indexes."),
        Metric("strom_index_lookups_total", .counter, help: "Keys that it has looked up."),
        Metric(
            "strom_index_rebuilds_total", .counter,
            help:
                "Times that an index was begun again, because it was damaged, or its log or schemas had changed."
        ),
        Metric("strom_index_size_bytes", .gauge, help: "Size of the files of all indexes."),
        Metric(
            "strom_index_failing", .gauge,
            help: "Partitions whose index cannot go on, or 1 if the whole store fails."),
        Metric(
            "strom_index_lag_offsets", .gauge, by: "topic",
            help: "Stable offsets of this broker's replicas that the topic's index lacks."),
    ]
}
