import Encoding
import Fields
package import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyLookups
import KeyedTables
package import RecordText
package import SchemaClient
import ServiceMessages

/// Runs a ``KeyPlacer`` for a command, which has only Kafka's protocol to learn about the topic's keys.
package final class ClientKeyPlacer {
    /// Why a record may not replace the row of its key.
    package private(set) var warning: String?
    private let topic: String
    private let placer: KeyPlacer
    private let serializer: KeySerializer
    /// Nil unless the topic has an index that answers.
    private var index: KeyReader?

    /// The sample has about so many records from each end of so many partitions.
    private static let sampledRecords: Int = 50
    private static let sampledPartitions: Int = 16

    /// Examines the topic's keys; nil if the producer's own hash and the given bytes are right for them, or if the user may not read them.
    ///
    /// `schemas` is called only if the index has keys with a schema.
    package init?(
        of formats: TopicFormats, by client: KafkaClient,
        schemas: @escaping () throws -> PartSchemas
    ) throws {
        let described: MetadataResponse.Topics = try client.topic(formats.topic)
        guard formats.isKeyed || formats.isRefused,
            try client.features().contains(where: \.isStrom)
        else { return nil }
        topic = formats.topic
        serializer = KeySerializer(.base64, schemaID: nil, connect: schemas)
        let reader: KeyReader = KeyReader(of: topic) { try client.askLeaders($0) }
        // A user who may not describe the settings learns only from the index that the topic is keyed.
        guard !formats.isRefused || (try? reader.find([], by: serializer) { _ in }) != nil else {
            return nil
        }
        index = formats.hasIndex || formats.isRefused ? reader : nil
        let declared: KeyPartitioner? = KeyPartitioner(rawValue: described.partitioner)
        let isHashKnown: Bool = declared != nil || described.partitions.count == 1
        var forms: KeyForms = KeyForms().requiring(StoredKeyForm(formats.keyForm))
        do {
            try Self.sample(topic, by: client, ignoringPartitions: isHashKnown, into: &forms)
        } catch let error as ClientError {
            if case .refused(.topicAuthorizationFailed, _, _) = error { return nil }
            warning = Self.warning(about: topic, because: error.message)
        }
        placer = KeyPlacer(partitionCount: described.partitions.count, declared: declared, forms)
        if index == nil, !placer.isUniform { warning = KeyPlacer.warning(about: topic) }
        let mayMove: Bool = !isHashKnown && (index != nil || placer.partitioner != .murmur2)
        guard warning != nil || !forms.isEmpty && (mayMove || placer.hasLayout || !placer.isUniform)
        else { return nil }
    }

    /// Returns the destinations of each record's key.
    package func destinations(ofKeysIn records: [ProducedRecord]) -> [[KeyPlacer.Destination]] {
        let usual: [KeyPlacer.Destination] = records.map(placer.destination)
        var all: [[KeyPlacer.Destination]] = []
        do {
            try index?.find(usual.map { Base64.text($0.key.bytes) }, by: serializer) {
                all.append(placer.destinations(of: $0, like: usual[all.count]))
            }
        } catch  where all.count < usual.count {
            index = nil
            warning = Self.warning(
                about: topic, because: (error as? ClientError)?.message ?? "\(error)")
        } catch {
            // Each key was looked up by its bytes, and only a registry for other encodings was missing.
        }
        return all + usual.dropFirst(all.count).map { [$0] }
    }

    /// The warning for a writer that has failed to examine the keys of a topic.
    package static func warning(about topic: String, because reason: String) -> String {
        "the keys of topic \(topic) cannot all be examined, so a write may not replace the row of its key: \(reason)"
    }

    private static func sample(
        _ topic: String, by client: KafkaClient, ignoringPartitions: Bool,
        into forms: inout KeyForms
    )
        throws
    {
        let leaders: TopicLeaders = try TopicLeaders(of: topic, by: client)
        let keys: TopicKeys = TopicKeys(
            KeySchemas(hasNone: true) { preconditionFailure("no schema is asked for") })
        let count: Int = leaders.partitions.count
        try leaders.sample(
            2 * sampledRecords * min(count, sampledPartitions), maxPartitions: sampledPartitions
        ) {
            partition, _, record in
            guard let key = record.key else { return }
            _ = try keys.identity(of: key, in: record)
            // After a rescaling, the old partitions still have the keys that have moved.
            forms.note(
                keys.form,
                KeyTraits(of: key, keys.form, in: partition, of: ignoringPartitions ? 1 : count))
        }
    }
}
