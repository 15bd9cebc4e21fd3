import ClusterMetadata
import Encoding
import Fields
import Filtering
import KafkaClient
import KafkaProtocol
import RecordText
import SchemaClient
import SchemaFormats
import Syscalls

/// Filters and decodes records for a command, through a ``MaskingDecoder`` for each topic, and reports what it cannot read.
final class RecordDecoder {
    let options: MaskingDecoder.Options
    private let client: KafkaClient
    private let registry: RegistryClient?
    private let catalog: SchemaCatalog?
    /// The parts that are decoded by their schemas.
    private let parts: [RecordPart]
    private var decoders: [String: MaskingDecoder] = [:]
    /// Saves hashing the topic's name for each record.
    private var last: (topic: String, decoder: MaskingDecoder)?
    /// The other parts whose fields are read, and which therefore must not have a schema.
    private let watched: [RecordPart]
    /// How many records were left as they are although they name a schema.
    private var undecoded = 0
    /// The topics of which it has said that their keys may have a schema.
    private var doubted: Set<String> = []
    /// Why no more records can be decoded.
    private(set) var failure: Failure?

    init(
        _ parts: [RecordPart], _ options: MaskingDecoder.Options, _ client: KafkaClient,
        _ registry: RegistryClient?
    ) {
        self.parts = parts
        self.options = options
        self.client = client
        self.registry = registry
        catalog = registry.map { SchemaCatalog($0) }
        watched = RecordPart.allCases.filter { !parts.contains($0) && options.readsMembers(of: $0) }
    }

    /// Throws if the registry is down or refuses the login, by asking for an id that it need not have.
    func checkRegistry() throws(Failure) {
        do throws(RegistryError) {
            _ = try registry?.schema(.id(1), near: nil)
        } catch {
            // The user may have permissions on other schemas.
            if case .refused(_, 403, _, _) = error { return }
            guard error.isMissing else { throw Failure(error) }
        }
    }

    /// Must be called for each fetch; see ``MaskingDecoder/beginFetch()``.
    func beginFetch() {
        for decoder in decoders.values { decoder.beginFetch() }
    }

    /// Whether a record meets the filter; false also if there is a ``failure``.
    func passes(_ record: borrowing Record, at place: RecordPosition, in partition: PartitionName)
        throws -> Bool
    {
        guard options.filter != nil else { return true }
        for part in watched
        where record.headerCount > 0 || record.bytes(of: part)?.has("\0", at: 0) == true {
            watch(PrintedRecord(record, at: place, of: partition.topic, partition.index))
        }
        guard failure == nil else { return false }
        let decoder = try decoder(of: partition.topic)
        do {
            if try decoder.passes(record, at: place, in: partition.index) { return true }
        } catch let error as RegistryError {
            failure = Failure(error)
            return false
        }
        reportFlaws(decoder, at: place, of: partition.topic, partition.index)
        return false
    }

    /// Decodes what can be decoded, and names the rest on standard error.
    ///
    /// - Returns: false if there is a ``failure``. The record must not be printed then.
    func decode(_ record: inout PrintedRecord) throws -> Bool {
        let decoder = try decoder(of: record.topic)
        do { try decoder.decode(&record) } catch let error as RegistryError {
            failure = Failure(error)
            return false
        }
        watch(record)
        reportFlaws(decoder, at: record.place, of: record.topic, record.partition)
        return failure == nil
    }

    /// Throws if a record was not decoded.
    func finish() throws(Failure) {
        if let failure { throw failure }
        guard undecoded > 0 else { return }
        throw Failure(
            undecoded == 1
                ? "1 record could not be decoded, and was printed as it is"
                : "\(undecoded) records could not be decoded, and were printed as they are",
            advice: parts.count == 1
                ? nil : "If keys or values only look as if they had a schema, use --decode-only.")
    }

    private func decoder(of topic: String) throws -> MaskingDecoder {
        if let last, last.topic == topic { return last.decoder }
        if let known = decoders[topic] {
            last = (topic, known)
            return known
        }
        let formats = try TopicFormats(of: topic, by: client)
        var own = options
        if topic == TopicName.consumerOffsets { own.groupParts = parts }
        if own.keyFormat == nil, parts != [.key] {
            own.keyFormat = formats.keyFormat
            if formats.isRefused, own.filter?.paths.contains(where: { $0.root == .key }) == true {
                Notice.print(
                    "reading strom.key.format of topic \(topic) needs DESCRIBE_CONFIGS; unless the keys are text or have a schema, give --key-format"
                )
            }
        }
        for part in parts {
            own.schemas[part] = catalog.map { formats.schemas(of: part, $0) }
            own.schemas[part]?.ownsAll = parts == [part]
        }
        let decoder = MaskingDecoder(own, ReservedMemory { _ in })
        decoders[topic] = decoder
        return decoder
    }

    /// Fails if the fields of a part would count as null because it is not decoded.
    private func watch(_ record: PrintedRecord) {
        for part in watched {
            guard let bytes = record.stored(part),
                (try? SchemaFrame.identifier(of: bytes, header: record.header(for: part))) != nil
            else { continue }
            failure = Failure(
                "topic \(record.topic) has \(part.rawValue)s that seem to have a schema, so reading their fields needs --decode"
            )
        }
    }

    private func reportFlaws(
        _ decoder: MaskingDecoder, at place: RecordPosition, of topic: String, _ partition: Int32
    ) {
        var isFlawed = false
        for part in parts {
            guard let reason = decoder.flaw(of: part) else { continue }
            // Such a key is most likely a number. It spoils the answer only if one of its fields is asked for.
            if reason == FieldReader.doubt.description, !options.readsMembers(of: part) {
                guard doubted.insert(topic).inserted else { continue }
                Notice.print(
                    "topic \(topic) has keys that are printed as they are, because they may be numbers or UUIDs, although they fit a schema of another topic; "
                        + "--key-format or --decode-only key says what they are")
                continue
            }
            Notice.print(
                "topic \(topic), partition \(partition), offset \(place.offset): "
                    + "the \(part.rawValue) is not decoded: \(reason)")
            isFlawed = true
        }
        if isFlawed { undecoded += 1 }
    }
}
