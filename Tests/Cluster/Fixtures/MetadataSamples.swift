import Bytes
import KafkaMessages

@testable import ClusterMetadata

/// A record of the metadata log with something in every field that an image keeps.
struct MetadataSample: Sendable, CustomStringConvertible {
    let description: String
    let versions: ClosedRange<Int16>
    /// The record as Kafka writes it in a version.
    let encode: @Sendable (Int16) -> [UInt8]

    init<Record: TypedMessage>(_ record: Record) {
        description = "\(Record.self)"
        versions = Record.versions
        encode = { version in
            var writer = ByteWriter()
            writer.writeMetadataRecord(record, version: version)
            return writer.copiedBytes
        }
    }

    init<Record: TypedMessage>(_: Record.Type, _ fill: (inout Record) -> Void) {
        var record = Record()
        fill(&record)
        self.init(record)
    }

    /// The record as it is read from a version.
    func record(_ version: Int16) throws -> MetadataRecord {
        try MetadataRecord(reading: encode(version))
    }
}

extension ByteWriter {
    fileprivate var copiedBytes: [UInt8] {
        unsafe buffer.bytes.withUnsafeBytes { unsafe Array($0) }
    }
}

extension MetadataRecord {
    /// Reads the value of a record.
    init(reading bytes: [UInt8]) throws {
        var reader = ByteReader(unsafe bytes.span.bytes)
        self = try MetadataRecord(from: &reader)
    }

    /// The value of the record.
    var bytes: [UInt8] {
        var writer = ByteWriter()
        encode(to: &writer)
        return writer.copiedBytes
    }
}

extension MetadataImage {
    /// What a snapshot of it holds.
    var snapshot: [[UInt8]] {
        var values: [[UInt8]] = []
        forEachRecord { values.append($0.bytes) }
        return values
    }
}

private let topicID = Uuid(high: 5, low: 1)
private let accessID = Uuid(high: 6, low: 1)
private let laterAccessID = Uuid(high: 6, low: 2)
private let directory = Uuid(high: 7, low: 7)

extension MetadataSample {
    /// Records that say something: a snapshot holds them as they are.
    static let facts = [
        MetadataSample(FeatureLevelRecord.self) {
            $0.name = "metadata.version"
            $0.featureLevel = 29
        },
        MetadataSample(RegisterBrokerRecord.self) { record in
            record.settings = ["strom.durability=async"]
            record.brokerId = 1
            record.incarnationId = Uuid(high: 1, low: 2)
            record.brokerEpoch = 3
            var endpoint = RegisterBrokerRecord.EndPoints()
            endpoint.name = "PLAINTEXT"
            endpoint.host = "one"
            endpoint.port = 9092
            record.endPoints = [endpoint]
            var feature = RegisterBrokerRecord.Features()
            feature.name = "group.version"
            feature.maxSupportedVersion = 1
            record.features = [feature]
            record.rack = "left"
            record.logDirs = [directory]
            record.cordonedLogDirs = [directory]
        },
        MetadataSample(RegisterControllerRecord.self) { record in
            record.controllerId = 1
            record.incarnationId = Uuid(high: 1, low: 2)
            var endpoint = RegisterControllerRecord.EndPoints()
            endpoint.name = "CONTROLLER"
            endpoint.host = "one"
            endpoint.port = 9093
            endpoint.securityProtocol = 1
            record.endPoints = [endpoint]
            var feature = RegisterControllerRecord.Features()
            feature.name = "kraft.version"
            feature.maxSupportedVersion = 1
            record.features = [feature]
        },
        MetadataSample(TopicRecord.self) {
            $0.name = "t"
            $0.topicId = topicID
        },
        MetadataSample(PartitionRecord.self) { record in
            record.partitionId = 0
            record.topicId = topicID
            record.replicas = [1, 2, 3]
            record.isr = [1]
            record.removingReplicas = [3]
            record.addingReplicas = [2]
            record.leader = 1
            record.leaderRecoveryState = 1
            record.leaderEpoch = 4
            record.partitionEpoch = 5
            record.hasLeaderAcks = true
            record.directories = [directory, .zero, .zero]
            record.eligibleLeaderReplicas = [2]
            record.lastKnownElr = [3]
        },
        MetadataSample(ConfigRecord.self) {
            $0.resourceType = 16
            $0.resourceName = "metrics"
            $0.name = "interval.ms"
            $0.value = "1000"
        },
        quota(QuotaEntity.user, "ann"),
        MetadataSample(ProducerIdsRecord.self) { $0.nextProducerId = 1000 },
        MetadataSample(LakeTableRecord.self) {
            $0.tableId = accessID
            $0.topicId = topicID
            $0.topicName = "t"
            $0.name = "t__1"
            $0.state = 1
            $0.location = "s3://b/t"
            $0.version = 2
            $0.metadataKey = "v2"
            $0.nextOffsets = [5]
            $0.lastEpochs = [3]
            $0.epochEnds = "0:2 3:5"
        },
        MetadataSample(JobTrapsRecord.self) {
            $0.topicId = topicID
            $0.traps = [.init(job: "merging", version: "0.7.0", nodeId: 2, timeMs: 1000)]
        },
        MetadataSample(WalRecord.self) {
            $0.walId = accessID
            $0.brokerId = 2
            $0.incarnationId = topicID
            $0.floor = 3
            $0.seal = 9
        },
        MetadataSample(AccessControlEntryRecord.self) {
            $0.id = accessID
            $0.resourceType = 2
            $0.resourceName = "t"
            $0.patternType = 3
            $0.principal = "User:ann"
            $0.host = "*"
            $0.operation = 3
            $0.permissionType = 3
        },
        // An operation of a later Kafka.
        MetadataSample(AccessControlEntryRecord.self) {
            $0.id = laterAccessID
            $0.resourceType = 2
            $0.resourceName = "t"
            $0.patternType = 3
            $0.principal = "User:ann"
            $0.host = "*"
            $0.operation = 99
            $0.permissionType = 2
        },
        MetadataSample(UserScramCredentialRecord.self) {
            $0.name = "ann"
            $0.mechanism = 1
            $0.salt = [1, 2]
            $0.storedKey = [3]
            $0.serverKey = [4]
            $0.iterations = 4096
        },
        MetadataSample(DelegationTokenRecord.self) {
            $0.owner = "User:ann"
            $0.requester = "User:bob"
            $0.renewers = ["User:eve"]
            $0.issueTimestamp = 1
            $0.maxTimestamp = 3
            $0.expirationTimestamp = 2
            $0.tokenId = "token"
        },
        MetadataSample(ZkMigrationStateRecord.self) { $0.zkMigrationState = 4 },
        // A name of a host, which Kafka takes where this build takes addresses alone.
        quota(QuotaEntity.ip, "somewhere.example"),
    ]

    private static func quota(_ type: String, _ name: String, remove: Bool = false) -> Self {
        MetadataSample(ClientQuotaRecord.self) { record in
            var part = ClientQuotaRecord.Entity()
            part.entityType = type
            part.entityName = name
            record.entity = [part]
            record.key =
                type == QuotaEntity.ip ? "connection_creation_rate" : "producer_byte_rate"
            record.value = remove ? 0 : 7
            record.remove = remove
        }
    }

    /// Records that change what ``facts`` say.
    static let changes = [
        MetadataSample(PartitionChangeRecord.self) {
            $0.partitionId = 0
            $0.topicId = topicID
            $0.leader = -1
        },
        MetadataSample(BrokerRegistrationChangeRecord.self) {
            $0.brokerId = 1
            $0.brokerEpoch = 3
            $0.fenced = -1
        },
        MetadataSample(FenceBrokerRecord.self) {
            $0.id = 1
            $0.epoch = 3
        },
        MetadataSample(UnfenceBrokerRecord.self) {
            $0.id = 1
            $0.epoch = 3
        },
        MetadataSample(ClearElrRecord.self) { $0.topicName = "t" },
    ]

    /// Records that take back one of ``facts`` each, the last first.
    static let removals = [
        quota(QuotaEntity.ip, "somewhere.example", remove: true),
        MetadataSample(RemoveDelegationTokenRecord.self) { $0.tokenId = "token" },
        MetadataSample(RemoveUserScramCredentialRecord.self) {
            $0.name = "ann"
            $0.mechanism = 1
        },
        MetadataSample(RemoveAccessControlEntryRecord.self) { $0.id = laterAccessID },
        MetadataSample(RemoveAccessControlEntryRecord.self) { $0.id = accessID },
        MetadataSample(RemoveWalRecord.self) { $0.walId = accessID },
        MetadataSample(RemoveLakeTableRecord.self) { $0.tableId = accessID },
        quota(QuotaEntity.user, "ann", remove: true),
        MetadataSample(ConfigRecord.self) {
            $0.resourceType = 16
            $0.resourceName = "metrics"
            $0.name = "interval.ms"
            $0.value = nil
        },
        MetadataSample(RemoveTopicRecord.self) { $0.topicId = topicID },
        MetadataSample(UnregisterControllerRecord.self) { $0.controllerId = 1 },
        MetadataSample(UnregisterBrokerRecord.self) {
            $0.brokerId = 1
            $0.brokerEpoch = 3
        },
        MetadataSample(FeatureLevelRecord.self) { $0.name = "metadata.version" },
    ]

    static var all: [MetadataSample] { facts + changes + removals + marks }

    /// Records about the log itself.
    static let marks = [
        MetadataSample(NoOpRecord()), MetadataSample(BeginTransactionRecord()),
        MetadataSample(EndTransactionRecord()), MetadataSample(AbortTransactionRecord()),
    ]
}
