import ClusterMetadata
package import Encoding
package import KafkaClient

/// A node of a cluster that moves between Apache Kafka and Strom.
package struct MigrationNode {
    /// What a node runs.
    package enum Program: String {
        case kafka = "Kafka"
        case strom = "Strom"
    }

    /// How far it has caught up, the worst first.
    package enum State: String {
        case down
        /// It follows the metadata, but does not serve this client.
        case notServing = "not serving"
        case diskFault = "disk fault"
        case copyingMetadata = "copying metadata"
        case copyingReplicas = "copying replicas"
        /// Its vote belongs to the data directory that it had before.
        case lacksVote = "lacks its vote"
        case caughtUp = "caught up"
    }

    package let id: Int32
    package var address: BootstrapAddress?
    /// Where voters reach it, as `LISTENER://HOST:PORT`.
    var endpoint: String?
    var isBroker: Bool = false
    var isController: Bool = false
    var copy: QuorumProgress.Copy = .init()
    /// The features that the node reports; nil if it does not answer.
    var features: [ClusterFeature]?
    /// Whether it answers as a broker, and knows itself as one that clients can use.
    var isServing: Bool = false
    var hasDiskFault: Bool = false
    /// The node's explicit settings, with nil for secrets; nil if they cannot be read.
    var settings: [String: String?]?
    var directories: [LogDirectory] = []
    package var replicas: Int = 0
    /// The replicas that every broker knows to be in sync.
    package var replicasInSync: Int = 0

    /// Nil if it does not answer.
    package var program: Program? {
        features.map { $0.contains(where: \.isStrom) ? .strom : .kafka }
    }

    package var state: State {
        if features == nil, !copy.isFetching { return .down }
        if isBroker, !isServing { return .notServing }
        if hasDiskFault { return .diskFault }
        if !copy.isComplete { return .copyingMetadata }
        if replicasInSync < replicas { return .copyingReplicas }
        return copy.hasNewDirectory ? .lacksVote : .caughtUp
    }

    package var roles: [String] {
        [copy.isLeader ? "leader" : copy.isVoter ? "voter" : "observer"]
            + (isBroker ? ["broker"] : [])
    }

    package var json: JSON {
        .object([
            ("node", JSON(id)), ("address", JSON(address?.description)),
            ("roles", JSON(names: roles)),
            ("program", JSON(program?.rawValue)), ("state", .string(state.rawValue)),
            ("replicas", JSON(replicas)), ("replicasInSync", JSON(replicasInSync)),
        ])
    }
}

extension [ClusterFeature] {
    /// Whether these features come from a Strom node whose cluster can still go back to Apache Kafka.
    package var showOpenMigration: Bool { level(of: SupportedFeature.migration.name) > 0 }

    /// The level at which a feature is finalized; 0 if it is unknown.
    package func level(of name: String) -> Int16 { first { $0.name == name }?.finalized ?? 0 }
}
