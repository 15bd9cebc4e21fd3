package import Bytes
import Encoding
import KafkaMessages
package import Security

/// Metadata records that the image stores as they were written.
///
/// SCRAM credentials and delegation tokens are looked up here. The others are records that this build cannot
/// interpret; snapshots keep them for the nodes that can.
package struct RetainedRecords: Sendable {
    /// The key of a retained record.
    ///
    /// A later record with the same key replaces or removes it.
    package enum Subject: Hashable, Sendable {
        /// An ACL that this build cannot read, such as one with an operation of a later Kafka.
        case accessControlEntry(Uuid)
        /// The mechanism's number in the protocol: 1 SCRAM-SHA-256, 2 SCRAM-SHA-512.
        case scramCredential(user: ExactName, mechanism: Int8)
        case delegationToken(id: String)
        /// What is left of a cluster that once had ZooKeeper.
        case zooKeeperMigration
        /// A quota whose entity this build cannot read, such as a host's name.
        case clientQuota([QuotaEntity.Part], key: String)
    }

    private var records = ShardedTable<Subject, MetadataRecord>()

    package init() {}

    /// How many there are.
    package var count: Int { records.count }

    /// The record about a subject; setting nil takes it back.
    package internal(set) subscript(subject: Subject) -> MetadataRecord? {
        get { records[subject] }
        set { records[subject] = newValue }
    }

    /// Takes in a record that is only kept, or that takes one back.
    mutating func note(_ record: MetadataRecord) {
        switch record {
        case .scramCredential(let credential):
            self[
                .scramCredential(user: ExactName(credential.name), mechanism: credential.mechanism)] =
                record
        case .removeScramCredential(let credential):
            self[
                .scramCredential(user: ExactName(credential.name), mechanism: credential.mechanism)] =
                nil
        case .delegationToken(let token): self[.delegationToken(id: token.tokenId)] = record
        case .removeDelegationToken(let token): self[.delegationToken(id: token.tokenId)] = nil
        case .zooKeeperMigration: self[.zooKeeperMigration] = record
        default: break
        }
    }

    /// All of them, in no order that could be relied on.
    var all: some Sequence<MetadataRecord> { records.values }

    /// All records in an arbitrary but deterministic order, for snapshots.
    var sorted: [MetadataRecord] {
        records.keys.map { (key: $0.sortKey, subject: $0) }
            .sorted { $0.key.lexicographicallyPrecedes($1.key) }
            .compactMap { records[$0.subject] }
    }

    /// About what one takes, in bytes.
    package static let recordByteCount = 512

    /// About what they take, in bytes.
    package var byteCount: Int { records.count * Self.recordByteCount }
}

extension RetainedRecords.Subject {
    fileprivate var sortKey: [String] {
        switch self {
        case .accessControlEntry(let id): ["1", "\(id)"]
        case .scramCredential(let user, let mechanism):
            ["2", user.wrappedValue, "\(mechanism)", Base64.text(Array(user.wrappedValue.utf8))]
        case .delegationToken(let id): ["3", id]
        case .zooKeeperMigration: ["4"]
        case .clientQuota(let parts, let key):
            ["5"] + parts.flatMap { [$0.type, $0.name ?? ""] } + [key]
        }
    }
}
