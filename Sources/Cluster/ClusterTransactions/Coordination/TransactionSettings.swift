package import Configuration

/// What a broker was told about transactions.
package struct TransactionSettings: Sendable {
    var maxTimeoutMs: Int64 = 900_000
    var idExpirationMs: Int64 = 604_800_000
    /// The most partitions of one transaction: each change of it writes them all.
    var maxPartitions = 20_000
    var allowsTwoPhaseCommit: Bool = true

    init() {}

    /// The settings that a broker was given.
    package init(_ configuration: BrokerConfiguration) {
        maxTimeoutMs = configuration.transactions.maxTimeoutMs
        idExpirationMs = configuration.transactions.idExpirationMs
        maxPartitions = configuration.transactions.maxPartitions
        allowsTwoPhaseCommit = configuration.transactions.allowsTwoPhaseCommit
    }
}
