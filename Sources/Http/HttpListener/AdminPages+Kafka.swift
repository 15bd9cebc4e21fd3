import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterReplication
import GatewayNetwork
import KafkaProtocol
import LogEngine
import Telemetry

extension MetricsPage {
    /// Repeats metrics under Kafka's names.
    mutating func writeKafkaNames(_ broker: LocalBroker, _ report: GatewayReport) {
        write(broker.replicas.all)
        write(report.apis.sorted { $0.key.rawValue < $1.key.rawValue })
        write(
            broker.image, isController: broker.controller.isActive,
            broker.replication.partitionHealth)
    }

    private mutating func write(_ replicas: [Replica]) {
        let logs = replicas.map { ($0.partition, $0.status) }
        let topics = Dictionary(grouping: logs) { $0.0.topic }
            .mapValues { logs in logs.map(\.1.appended) }.sorted { $0.key < $1.key }
        for (metric, figure) in [
            (KafkaMetrics.messagesIn, \Replica.Appended.records),
            (KafkaMetrics.bytesIn, \Replica.Appended.bytes),
        ] {
            begin(metric)
            // This is the sum of all topics; Prometheus treats an empty label as absent.
            sample("", value: logs.reduce(0) { $0 + $1.1.appended[keyPath: figure] })
            for (topic, appended) in topics {
                sample(topic, value: appended.reduce(0) { $0 + $1[keyPath: figure] })
            }
        }
        begin(KafkaMetrics.leaders)
        sample(value: Int64(logs.count { $0.1.isLeader }))
        begin(KafkaMetrics.partitions)
        sample(value: Int64(logs.count))
        begin(KafkaMetrics.offlineReplicas)
        sample(value: Int64(logs.count { !$0.1.isOnline }))
        for (metric, figure) in [
            (KafkaMetrics.logSize, { $0.byteCount }),
            (KafkaMetrics.logStart, { $0.startOffset.rawValue }),
            (KafkaMetrics.logEnd, { $0.endOffset.rawValue }),
        ] as [(Metric, (Replica.Status) -> Int64)] {
            begin(metric)
            for (partition, status) in logs {
                sample(partition.topic, "\(partition.partition.rawValue)", value: figure(status))
            }
        }
    }

    private mutating func write(_ apis: [(key: ApiKey, value: ApiFigures)]) {
        for (metric, api) in [
            (KafkaMetrics.produceRequests, ApiKey.produce), (KafkaMetrics.fetchRequests, .fetch),
        ] {
            begin(metric)
            sample(value: Int64(apis.first { $0.key == api }?.value.requests ?? 0))
        }
        begin(KafkaMetrics.requests)
        for (api, figures) in apis { sample("\(api)", value: Int64(figures.requests)) }
        begin(KafkaMetrics.errors)
        for (api, figures) in apis {
            for (code, count) in figures.errors.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
                sample("\(api)", "\(code)", value: Int64(count))
            }
        }
    }

    private mutating func write(
        _ image: MetadataImage, isController: Bool, _ health: PartitionHealth
    ) {
        let fenced = image.brokers.values.count { $0.isFenced }
        let partitions = image.topics.all.reduce(0) { $0 + $1.allPartitions.count }
        for (metric, value) in [
            (KafkaMetrics.underReplicated, health.underReplicated),
            (KafkaMetrics.underMinInSync, health.underMinInSync),
            (KafkaMetrics.activeController, isController ? 1 : 0),
            (KafkaMetrics.offlinePartitions, health.offline),
            (KafkaMetrics.topics, image.topics.count), (KafkaMetrics.allPartitions, partitions),
            (KafkaMetrics.activeBrokers, image.brokers.count - fenced),
            (KafkaMetrics.fencedBrokers, fenced),
        ] {
            begin(metric)
            sample(value: Int64(value))
        }
    }
}
