package import Bytes
package import KafkaMessages

/// A record of the metadata log: one fact about the cluster.
///
/// Kafka's schemas and numbers: all that Kafka 4.4 writes, and ours for tables and WALs. A type that came later is refused when it
/// is read, so that no fact is lost in the next snapshot. A new type therefore needs a feature level.
///
/// Begin a new type in `records_kraft_metadata.txt`, with a number from 10000 on, and with a case here. The compiler
/// then asks for its line in ``message`` and in `MetadataImage+Replay.swift`. Tests ask for a sample, for its entry in
/// `decoders`, and that `MetadataImage+Records.swift` writes it into snapshots.
package enum MetadataRecord: Sendable {
    case registerBroker(RegisterBrokerRecord)
    case unregisterBroker(UnregisterBrokerRecord)
    case topic(TopicRecord)
    case partition(PartitionRecord)
    case config(ConfigRecord)
    case partitionChange(PartitionChangeRecord)
    case fenceBroker(FenceBrokerRecord)
    case unfenceBroker(UnfenceBrokerRecord)
    case removeTopic(RemoveTopicRecord)
    case featureLevel(FeatureLevelRecord)
    case clientQuota(ClientQuotaRecord)
    case producerIDs(ProducerIdsRecord)
    case brokerRegistrationChange(BrokerRegistrationChangeRecord)
    case registerController(RegisterControllerRecord)
    case unregisterController(UnregisterControllerRecord)
    case accessControlEntry(AccessControlEntryRecord)
    case removeAccessControlEntry(RemoveAccessControlEntryRecord)
    case scramCredential(UserScramCredentialRecord)
    case removeScramCredential(RemoveUserScramCredentialRecord)
    case delegationToken(DelegationTokenRecord)
    case removeDelegationToken(RemoveDelegationTokenRecord)
    case clearEligibleLeaders(ClearElrRecord)
    case zooKeeperMigration(ZkMigrationStateRecord)
    case beginTransaction(BeginTransactionRecord)
    case endTransaction(EndTransactionRecord)
    case abortTransaction(AbortTransactionRecord)
    case noOp(NoOpRecord)
    case lakeTable(LakeTableRecord)
    case removeLakeTable(RemoveLakeTableRecord)
    case wal(WalRecord)
    case removeWal(RemoveWalRecord)
    case jobTraps(JobTrapsRecord)
}

extension MetadataRecord {
    /// The record's fields, and the version in which this build writes them.
    ///
    /// A record without the fields of a later version is written in the earlier one, which older nodes read.
    package var message: (fields: any TypedMessage, version: Int16) {
        switch self {
        case .registerBroker(let record): (record, record.cordonedLogDirs == nil ? 3 : 4)
        case .unregisterBroker(let record): (record, 0)
        case .topic(let record): (record, 0)
        case .partition(let record):
            (record, Self.version(record.eligibleLeaderReplicas, record.lastKnownElr))
        case .config(let record): (record, 0)
        case .partitionChange(let record):
            (record, Self.version(record.eligibleLeaderReplicas, record.lastKnownElr))
        case .fenceBroker(let record): (record, 0)
        case .unfenceBroker(let record): (record, 0)
        case .removeTopic(let record): (record, 0)
        case .featureLevel(let record): (record, 0)
        case .clientQuota(let record): (record, 0)
        case .producerIDs(let record): (record, 0)
        case .brokerRegistrationChange(let record):
            (record, record.cordonedLogDirs == nil ? 2 : 3)
        case .registerController(let record): (record, 0)
        case .unregisterController(let record): (record, 0)
        case .accessControlEntry(let record): (record, 0)
        case .removeAccessControlEntry(let record): (record, 0)
        case .scramCredential(let record): (record, 0)
        case .removeScramCredential(let record): (record, 0)
        case .delegationToken(let record): (record, 0)
        case .removeDelegationToken(let record): (record, 0)
        case .clearEligibleLeaders(let record): (record, 0)
        case .zooKeeperMigration(let record): (record, 0)
        case .beginTransaction(let record): (record, 0)
        case .endTransaction(let record): (record, 0)
        case .abortTransaction(let record): (record, 0)
        case .noOp(let record): (record, 0)
        case .lakeTable(let record): (record, 0)
        case .removeLakeTable(let record): (record, 0)
        case .wal(let record): (record, 0)
        case .removeWal(let record): (record, 0)
        case .jobTraps(let record): (record, 0)
        }
    }

    /// Eligible leaders came with version 2 (KIP-966); what has none is written as older nodes read it.
    private static func version(_ eligible: [Int32]?, _ lastKnown: [Int32]?) -> Int16 {
        eligible == nil && lastKnown == nil ? 1 : 2
    }

    private static let decoders: [Decoder] = [
        Decoder(registerBroker), Decoder(unregisterBroker), Decoder(topic), Decoder(partition),
        Decoder(config), Decoder(partitionChange), Decoder(fenceBroker), Decoder(unfenceBroker),
        Decoder(removeTopic), Decoder(featureLevel), Decoder(clientQuota), Decoder(producerIDs),
        Decoder(brokerRegistrationChange), Decoder(registerController), Decoder(accessControlEntry),
        Decoder(removeAccessControlEntry), Decoder(scramCredential), Decoder(removeScramCredential),
        Decoder(delegationToken), Decoder(removeDelegationToken), Decoder(clearEligibleLeaders),
        Decoder(zooKeeperMigration), Decoder(beginTransaction), Decoder(endTransaction),
        Decoder(abortTransaction), Decoder(noOp), Decoder(lakeTable), Decoder(removeLakeTable),
        Decoder(wal), Decoder(removeWal), Decoder(unregisterController), Decoder(jobTraps),
    ]

    /// Writes the record as the value of a log record.
    package func encode(to writer: inout ByteWriter) {
        let (fields, version) = message
        writer.writeMetadataRecord(fields, version: version)
    }

    /// Reads what ``encode(to:)`` writes, in any version of the message.
    package init(from reader: inout ByteReader) throws(MalformedMessage) {
        let head = try MetadataRecordHead(from: &reader)
        try self.init(behind: head, from: &reader)
    }

    /// Reads the fields that follow a head.
    package init(
        behind head: MetadataRecordHead, from reader: inout ByteReader
    ) throws(MalformedMessage) {
        guard let decoder = Self.decoders.first(where: { $0.type == head.type }),
            let record = decoder.read(&reader, head.version)
        else { throw MalformedMessage() }
        self = record
    }

    /// Reads the records of one case.
    private struct Decoder: Sendable {
        let type: Int16
        let read: @Sendable (inout ByteReader, _ version: Int16) -> MetadataRecord?

        init<Record: TypedMessage>(_ make: @escaping @Sendable (Record) -> MetadataRecord) {
            type = Record.recordType
            read = { reader, version in
                guard Record.versions.contains(version) else { return nil }
                return (try? Record(from: &reader, version: version)).map(make)
            }
        }
    }
}
