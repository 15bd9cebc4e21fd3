import Bytes
import ClusterMetadata
import Configuration
import KafkaMessages

/// A record of the metadata log as one reads it: `TopicRecord v0 (name: "orders", …)`.
struct MetadataRecordText {
    let text: String

    /// Decodes a record's value; nil if it is not a metadata record.
    init?(_ value: [UInt8]) {
        var buffer = ByteBuffer(capacity: value.count)
        unsafe buffer.append(value.span.bytes)
        var reader = ByteReader(
            buffer.bytes, budget: ByteReader.budget(forFrameOf: value.count))
        guard let head = try? MetadataRecordHead(from: &reader),
            let record = try? MetadataRecord(behind: head, from: &reader).message.fields
        else { return nil }
        let fields = "\(Self.withoutSecrets(record))".drop { $0 != "(" }
        text = "\(type(of: record)) v\(head.version) \(fields)"
    }

    /// The record without passwords and what is derived from them: dumps are sent to others.
    private static func withoutSecrets(_ record: any TypedMessage) -> any TypedMessage {
        if var credential = record as? UserScramCredentialRecord {
            credential.salt = []
            credential.storedKey = []
            credential.serverKey = []
            return credential
        }
        guard var config = record as? ConfigRecord, config.resourceType == brokerType,
            BrokerSettings.row(config.name)?.isSensitive != false
        else { return record }
        config.value = config.value.map { _ in "(secret)" }
        return config
    }

    /// Kafka's config resource type BROKER.
    private static let brokerType: Int8 = 4
}

/// Whether a file, as it is named in a dump, belongs to the metadata log.
func isOfMetadataLog(_ path: String, in directory: String) -> Bool {
    let whole = "\(directory)/\(path)"
    return whole.split(separator: "/").dropLast().last == "__cluster_metadata-0"
}
