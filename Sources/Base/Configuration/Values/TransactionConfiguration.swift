/// Transactions and the topic that holds their states.
package struct TransactionConfiguration: Sendable, Equatable {
    package var partitionCount: Int
    package var replicationFactor: Int
    package var minInsyncReplicas: Int
    package var segmentBytes: Int
    package var maxTimeoutMs: Int64
    package var idExpirationMs: Int64
    package var idExpirationCheckIntervalMs: Int64
    package var abortCheckIntervalMs: Int64
    /// The maximum number of partitions of one transaction.
    package var maxPartitions: Int
    /// Whether transactions can be prepared.
    package var allowsTwoPhaseCommit: Bool
    package var isVerificationEnabled: Bool
    package var verificationBackoffMs: Int64
    package var verificationBackoffMaxMs: Int64
    /// Of idempotent producers, whether they use transactions or not.
    package var producerExpirationMs: Int64
    package var producerExpirationCheckIntervalMs: Int64
    /// The smallest producer id that is assigned.
    package var firstProducerID: Int64

    package static let firstProducerID = "strom.producer.id.first"

    init(_ values: SettingValues) {
        partitionCount = values.number("transaction.state.log.num.partitions")
        replicationFactor = values.number("transaction.state.log.replication.factor")
        minInsyncReplicas = values.number("transaction.state.log.min.isr")
        segmentBytes = values.number("transaction.state.log.segment.bytes")
        maxTimeoutMs = values.number("transaction.max.timeout.ms")
        idExpirationMs = values.number("transactional.id.expiration.ms")
        idExpirationCheckIntervalMs = values.number(
            "transaction.remove.expired.transaction.cleanup.interval.ms")
        abortCheckIntervalMs = values.number(
            "transaction.abort.timed.out.transaction.cleanup.interval.ms")
        maxPartitions = values.number("strom.transaction.max.partitions")
        allowsTwoPhaseCommit = values.flag("transaction.two.phase.commit.enable")
        isVerificationEnabled = values.flag("transaction.partition.verification.enable")
        verificationBackoffMs = values.number("add.partitions.to.txn.retry.backoff.ms")
        verificationBackoffMaxMs = values.number("add.partitions.to.txn.retry.backoff.max.ms")
        producerExpirationMs = values.number("producer.id.expiration.ms")
        producerExpirationCheckIntervalMs = values.number(
            "producer.id.expiration.check.interval.ms")
        firstProducerID = values.number(Self.firstProducerID)
    }
}
