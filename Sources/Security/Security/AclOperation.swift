/// What a client does with a resource; the numbers are the protocol's.
package enum AclOperation: Int8, CaseIterable, Sendable, CustomStringConvertible {
    /// Stands for every operation in an ACL; no request needs it.
    case all = 2
    case read, write, create, delete, alter, describe, clusterAction, describeConfigs, alterConfigs
    case idempotentWrite, createTokens, describeTokens, twoPhaseCommit

    private static let names = [
        "ALL", "READ", "WRITE", "CREATE", "DELETE", "ALTER", "DESCRIBE", "CLUSTER_ACTION",
        "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "IDEMPOTENT_WRITE", "CREATE_TOKENS",
        "DESCRIBE_TOKENS", "TWO_PHASE_COMMIT",
    ]

    /// The name in Kafka's tools, such as `DESCRIBE_CONFIGS`.
    package var description: String { Self.names[Int(rawValue - Self.all.rawValue)] }

    /// Reads a name in any spelling: `DescribeConfigs`, `DESCRIBE_CONFIGS`, `describe-configs`.
    package init?(_ name: String) {
        guard let found = Self.allCases.first(where: { isSameWord("\($0)", name) }) else {
            return nil
        }
        self = found
    }

    /// Whether an ACL that allows another operation allows this one too.
    ///
    /// An ACL that denies an operation implies nothing.
    func isImplied(by allowed: AclOperation) -> Bool {
        switch self {
        case .describe: [.read, .write, .delete, .alter].contains(allowed)
        case .describeConfigs: allowed == .alterConfigs
        default: false
        }
    }
}

/// What an ACL is about; the numbers are the protocol's.
package enum ResourceType: Int8, CaseIterable, Sendable, CustomStringConvertible {
    case topic = 2
    case group, cluster, transactionalID, delegationToken, user

    private static let names = [
        "TOPIC", "GROUP", "CLUSTER", "TRANSACTIONAL_ID", "DELEGATION_TOKEN", "USER",
    ]

    /// The name in Kafka's tools, such as `TRANSACTIONAL_ID`.
    package var description: String { Self.names[Int(rawValue - Self.topic.rawValue)] }

    /// Reads a name in any spelling: `TransactionalId`, `TRANSACTIONAL_ID`, `transactional-id`.
    package init?(_ name: String) {
        guard let found = Self.allCases.first(where: { isSameWord("\($0)", name) }) else {
            return nil
        }
        self = found
    }

    /// The only name that a resource of the type ``cluster`` has.
    package static let clusterName = "kafka-cluster"

    /// The operations that requests need on a resource of this type (KIP-430).
    package var operations: [AclOperation] {
        switch self {
        case .topic:
            [
                .read, .write, .create, .describe, .delete, .alter, .describeConfigs, .alterConfigs,
            ]
        case .group: [.read, .describe, .delete, .describeConfigs, .alterConfigs]
        case .cluster:
            [
                .create, .clusterAction, .describeConfigs, .alterConfigs, .idempotentWrite, .alter,
                .describe,
            ]
        case .transactionalID: [.describe, .write, .twoPhaseCommit]
        case .delegationToken: [.describe]
        case .user: [.createTokens, .describeTokens]
        }
    }
}

/// Whether two names differ only in their case and in what separates their words.
private func isSameWord(_ one: String, _ other: String) -> Bool {
    func letters(_ text: String) -> String { text.lowercased().filter { $0 != "_" && $0 != "-" } }
    return letters(one) == letters(other)
}
