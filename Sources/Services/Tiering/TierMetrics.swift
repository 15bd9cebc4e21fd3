import ClusterReplication
import LogEngine
import LogTier
import ObjectStorage
import Telemetry

/// What the metrics tell of a broker's work with the object store.
struct TierMetrics {
    let traffic: StoreTraffic
    let cache: (hits: Int, misses: Int)
    /// The tiered partitions that the broker leads.
    let partitions: [(name: TopicPartition, sizes: TieredPartition.Sizes)]
    /// What they have in segments and in write-ahead logs.
    let totals: [(name: TopicPartition, byteCount: Int64)]

    init(of tier: Tier, _ replicas: [Replica]) {
        partitions = replicas.compactMap { replica in
            TieredPartition(replica).sizes.map { (replica.partition, $0) }
        }
        totals = replicas.compactMap { replica in
            replica.storedByteCount.map { (replica.partition, $0) }
        }
        traffic = tier.store.traffic
        cache = tier.cacheUse
    }

    func write(to page: inout MetricsPage) {
        for (metric, value) in [
            (Self.requests, traffic.requests), (Self.errors, traffic.errors),
            (Self.uploadedBytes, traffic.bytesUploaded),
            (Self.downloadedBytes, traffic.bytesDownloaded), (Self.cacheHits, cache.hits),
            (Self.cacheMisses, cache.misses),
        ] {
            page.begin(metric)
            page.sample(value: Int64(value))
        }
        page.begin(Self.storedBytes)
        for (name, sizes) in partitions {
            page.sample(name.topic, "\(name.partition)", value: sizes.storedBytes)
        }
        page.begin(Self.lagBytes)
        for (name, sizes) in partitions {
            page.sample(name.topic, "\(name.partition)", value: sizes.lagBytes)
        }
        page.begin(Self.totalBytes)
        for (name, byteCount) in totals {
            page.sample(name.topic, "\(name.partition)", value: byteCount)
        }
    }

    /// All metrics, in the order in which they are written.
    static var all: [Metric] {
        [
            requests, errors, uploadedBytes, downloadedBytes, cacheHits, cacheMisses, storedBytes,
            lagBytes, totalBytes,
        ]
    }

    private static let requests = Metric(
        "strom_tier_requests_total", .counter, help: "Requests to the object store of strom.tier.")
    private static let errors = Metric(
        "strom_tier_errors_total", .counter,
        help: "Attempts that failed there and may succeed later.")
    private static let uploadedBytes = Metric(
        "strom_tier_uploaded_bytes_total", .counter, help: "Bytes written to the object store.")
    private static let downloadedBytes = Metric(
        "strom_tier_downloaded_bytes_total", .counter, help: "Bytes read from the object store.")
    private static let cacheHits = Metric(
        "strom_tier_cache_hits_total", .counter,
        help: "Reads of tiered records that found them in the cache.")
    private static let cacheMisses = Metric(
        "strom_tier_cache_misses_total", .counter,
        help: "Reads of tiered records that had to wait for the object store.")
    private static let storedBytes = Metric(
        "strom_tier_stored_bytes", .gauge, by: "topic", "partition",
        help: "Size of the segments in the object store. The leader reports it.")
    private static let lagBytes = Metric(
        "strom_tier_lag_bytes", .gauge, by: "topic", "partition",
        help: "Size of the closed segments that the leader has not copied to the object store yet.")
    private static let totalBytes: Metric = Metric(
        "strom_log_stored_bytes", .gauge, by: "topic", "partition",
        help:
            "Size of the records in the object store: in segments, and for a diskless topic also in write-ahead logs. The leader reports it."
    )
}
