package import Telemetry

/// Metrics under the names that Prometheus' JMX exporter gives those of Apache Kafka, with its configuration
/// `kafka-2_0_0.yml`: for dashboards and alerts that exist.
///
/// Only what means the same here is in the table.
package enum KafkaMetrics {
    static let messagesIn = Metric(
        "kafka_server_brokertopicmetrics_messagesin_total", .counter, by: "topic",
        help: "Records appended; without the label, of all topics.")
    static let bytesIn = Metric(
        "kafka_server_brokertopicmetrics_bytesin_total", .counter, by: "topic",
        help: "Bytes of these records.")
    static let produceRequests = Metric(
        "kafka_server_brokertopicmetrics_totalproducerequests_total", .counter,
        help: "Produce requests.")
    static let fetchRequests = Metric(
        "kafka_server_brokertopicmetrics_totalfetchrequests_total", .counter,
        help: "Fetch requests.")
    static let requests = Metric(
        "kafka_network_requestmetrics_requests_total", .counter, by: "request", help: "Requests.")
    static let errors = Metric(
        "kafka_network_requestmetrics_errors_total", .counter, by: "request", "error",
        help: "Errors in replies.")
    static let leaders = Metric(
        "kafka_server_replicamanager_leadercount", .gauge,
        help: "Partitions that this broker leads.")
    static let partitions = Metric(
        "kafka_server_replicamanager_partitioncount", .gauge, help: "Replicas on this broker.")
    static let offlineReplicas = Metric(
        "kafka_server_replicamanager_offlinereplicacount", .gauge,
        help: "Replicas whose log is out of service.")
    static let underReplicated = Metric(
        "kafka_server_replicamanager_underreplicatedpartitions", .gauge,
        help: "Partitions that this broker leads, with replicas that are not in sync.")
    static let underMinInSync = Metric(
        "kafka_server_replicamanager_underminisrpartitioncount", .gauge,
        help: "Of these, partitions with fewer replicas in sync than min.insync.replicas.")
    static let activeController = Metric(
        "kafka_controller_kafkacontroller_activecontrollercount", .gauge,
        help: "1 if this node is the controller.")
    static let offlinePartitions = Metric(
        "kafka_controller_kafkacontroller_offlinepartitionscount", .gauge,
        help: "Partitions without a leader.")
    static let topics = Metric(
        "kafka_controller_kafkacontroller_globaltopiccount", .gauge, help: "Topics.")
    static let allPartitions = Metric(
        "kafka_controller_kafkacontroller_globalpartitioncount", .gauge, help: "Partitions.")
    static let activeBrokers = Metric(
        "kafka_controller_kafkacontroller_activebrokercount", .gauge,
        help: "Brokers that clients can use.")
    static let fencedBrokers = Metric(
        "kafka_controller_kafkacontroller_fencedbrokercount", .gauge,
        help: "Registered brokers that clients cannot use.")
    static let logSize = Metric(
        "kafka_log_log_size", .gauge, by: "topic", "partition", help: "Bytes of the log.")
    static let logStart = Metric(
        "kafka_log_log_logstartoffset", .gauge, by: "topic", "partition", help: "First offset.")
    static let logEnd = Metric(
        "kafka_log_log_logendoffset", .gauge, by: "topic", "partition",
        help: "Offset after the last record.")

    /// All rows, in the order of the page.
    package static let all = [
        messagesIn, bytesIn, produceRequests, fetchRequests, requests, errors, leaders, partitions,
        offlineReplicas, underReplicated, underMinInSync, activeController, offlinePartitions,
        topics, allPartitions, activeBrokers, fencedBrokers, logSize, logStart, logEnd,
    ]

    /// The rows as lines of docs/reference/metrics.md.
    static var rows: String {
        all.map { metric in
            let labels = metric.labels.map { "`\($0)`" }.joined(separator: ", ")
            return "| `\(metric.name)` | \(labels) | \(metric.help) |\n"
        }.joined()
    }
}
