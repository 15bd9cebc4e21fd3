import Configuration

/// How a broker works with the object store: the settings `remote.log.*` that are not of a topic.
struct TieringConfiguration: Sendable, Equatable {
    /// The interval between checks for segments to copy or to delete.
    var intervalMs: Int64
    /// The delay before a partition is retried; it doubles with each further failure, up to ``maxRetryMs``.
    var retryMs: Int64
    var maxRetryMs: Int64
    var copyThreads: Int
    var readThreads: Int
    /// Bytes that may be copied in a second.
    var copyBytesPerSecond: Int64
    /// Bytes that may be loaded for readers in a second.
    var fetchBytesPerSecond: Int64
    /// The download rate while producers write; nil for a default that depends on the number of processors.
    var busyFetchBytesPerSecond: Int64?
    /// Bytes on the disk for what was read from the object store.
    var cacheBytes: Int
    /// Milliseconds between two writes of the metadata backup.
    var catalogIntervalMs: Int64
    /// How old an expired segment, and an object of a write-ahead log, must be before the sweep deletes it.
    var segmentDelayMs: Int64
    var walDelayMs: Int64
    /// Other clusters whose objects this one may delete.
    var inheritedClusters: [String]

    /// Reads the values from a broker's settings.
    init(_ layers: BrokerLayers) {
        let values = SettingValues(layers)
        intervalMs = values.number("remote.log.manager.task.interval.ms")
        retryMs = values.number("remote.log.manager.task.retry.backoff.ms")
        maxRetryMs = values.number("remote.log.manager.task.retry.backoff.max.ms")
        copyThreads = values.number("remote.log.manager.copier.thread.pool.size")
        readThreads = values.number("remote.log.reader.threads")
        copyBytesPerSecond = values.number("remote.log.manager.copy.max.bytes.per.second")
        fetchBytesPerSecond = values.number("remote.log.manager.fetch.max.bytes.per.second")
        let busy: Int64 = values.number("strom.tier.busy.fetch.bytes.per.second")
        busyFetchBytesPerSecond = busy > 0 ? busy : nil
        cacheBytes = values.number("remote.log.index.file.cache.total.size.bytes")
        catalogIntervalMs = values.number("strom.tier.catalog.interval.ms")
        segmentDelayMs = values.number("strom.tier.delete.delay.ms")
        walDelayMs = values.number("strom.diskless.delete.delay.ms")
        inheritedClusters = values.list("strom.tier.inherited.clusters")
    }
}
