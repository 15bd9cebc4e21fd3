import ClusterBroker
import KafkaProtocol
import LogEngine
import ObjectStorage
import Telemetry

extension MetricsPage {
    /// The broker's work with the object store.
    mutating func write(_ report: TierReport) {
        for (metric, value) in [
            (Metrics.tierRequests, Int64(report.traffic.requests)),
            (Metrics.tierErrors, Int64(report.traffic.errors)),
            (Metrics.tierUploadedBytes, Int64(report.traffic.bytesUploaded)),
            (Metrics.tierDownloadedBytes, Int64(report.traffic.bytesDownloaded)),
            (Metrics.tierCacheHits, Int64(report.cache.hits)),
            (Metrics.tierCacheMisses, Int64(report.cache.misses)),
        ] {
            begin(metric)
            sample(value: value)
        }
        for (metric, figure) in [
            (Metrics.tierStoredBytes, \TierReport.Partition.storedBytes),
            (Metrics.tierLagBytes, \TierReport.Partition.lagBytes),
        ] {
            begin(metric)
            for partition in report.partitions {
                sample(
                    partition.name.topic, "\(partition.name.partition)",
                    value: partition[keyPath: figure])
            }
        }
    }
}
