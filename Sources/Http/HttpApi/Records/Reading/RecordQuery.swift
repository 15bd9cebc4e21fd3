import ClusterBroker
import ClusterMetadata
import Configuration
import Filtering
import KafkaClient
import RecordScanning
import RecordText
import SchemaClient
import SchemaFormats
import UserInput

/// The validated parameters of a call that reads records.
///
/// They determine the ``decoder``, which decodes, masks and filters records, and the ``writer``, which turns them into
/// JSON.
struct RecordQuery {
    let topic: String
    let follows: Bool
    let isBackward: Bool
    let from: OffsetSpecifier
    /// Where the scan ends, in its direction.
    let until: OffsetSpecifier?
    let filter: Filter?
    let cursor: ScanCursor?
    /// The partitions to read; nil means all.
    let partitions: [Int32]?
    /// Nil if the call names none.
    let isolation: IsolationLevel?
    let limit: Int
    let maxBytes: Int64
    let timeoutMs: Int64
    let masks: [[String]]
    let memory: ReservedMemory
    let decoder: MaskingDecoder
    let writer: RecordWriter

    static let encodings: [String] = ["keyEncoding", "valueEncoding"]
    static let names: [String] =
        encodings + [
            "from", "direction", "cursor", "partitions", "filter", "search", "fields", "limit",
            "isolation", "previewBytes", "maxBytes", "timeoutMs", "follow", "until",
        ]

    /// Reads the parameters, and checks that the caller may read the topic.
    ///
    /// If `cuts` is true, long values are shortened to `previewBytes`. If `scans` is false, `from` and the cursor are left for the
    /// caller to read.
    init(_ call: ApiCall, cuts: Bool = true, scans: Bool = true) throws {
        let topic = call.parameters[0]
        self.topic = topic
        // The leaders check it too, but an empty topic is never fetched.
        try call.requireRead(of: topic)
        follows = try call.query.flag("follow")
        isBackward = try call.query.word("direction", of: ["forward", "backward"]) == "backward"
        guard !follows || !isBackward else { throw ApiError(400, "follow reads only forward") }
        from = try (scans ? call.place("from") : nil) ?? (follows || isBackward ? .end : .beginning)
        until = try call.place("until")
        guard !follows || until == nil else {
            throw ApiError(400, "follow and until cannot be used together")
        }
        cursor = try scans ? call.cursor(follows: follows) : nil
        partitions = try call.partitions()
        isolation = try call.query.choice(
            "isolation", of: [IsolationLevel.readUncommitted, .readCommitted]
        ) {
            $0 == .readCommitted ? "read_committed" : "read_uncommitted"
        }
        limit = Int(try call.query.integer("limit", in: 1...10_000) ?? 100)
        maxBytes = try call.query.integer("maxBytes", in: 1...1 << 36) ?? 1 << 30
        timeoutMs = try call.query.integer("timeoutMs", in: 1...30_000) ?? 5000
        masks = try call.masks(of: topic)
        memory = ReservedMemory { try call.hold($0) }
        filter = try call.filter()
        let formats = call.formats(of: topic)
        var style = try call.style(cuts: cuts)
        var options = MaskingDecoder.Options()
        options.filter = filter
        options.fields = try call.fields()
        options.masks = masks
        if !masks.isEmpty { options.maskLineages = MaskedSchemas(of: topic, call).lineages }
        if topic == TopicName.consumerOffsets { options.groupParts = RecordPart.allCases }
        let catalog = OwnRegistry(call).catalog
        for part in RecordPart.allCases {
            let hasMaskInside = masks.contains { $0.count > 1 && $0[0] == part.rawValue }
            options.schemas[part] = formats.schemas(
                of: part, hasMaskInside ? call.catalog(ofMasked: topic) : catalog)
        }
        let hasKeySchema = style.keyEncoding == .schema || call.query.text("keyFormat") == "schema"
        options.schemas[.key]?.ownsAll = hasKeySchema
        options.schemas[.value]?.ownsAll = style.valueEncoding == .schema
        let named = ["keyEncoding", "keyFormat"].compactMap {
            call.query.text($0).flatMap(KeyFormat.init)
        }
        let usual = hasKeySchema || style.keyEncoding == .text ? nil : formats.keyFormat
        options.keyFormat = named.first { $0 != .text } ?? usual
        if options.keyFormat == .text, style.keyEncoding == nil { style.keyEncoding = .text }
        decoder = MaskingDecoder(options, memory)
        writer = RecordWriter(decoder, style)
    }

    /// Returns a source of records, with fresh metadata of the topic; `usual` applies unless the call names a level.
    func source(by client: KafkaClient, usual: IsolationLevel = .readCommitted) throws
        -> RecordSource
    {
        RecordSource(try TopicLeaders(of: topic, by: client), isolation ?? usual, memory)
    }
}

extension TopicLeaders {
    /// Throws unless the topic has the partition.
    func check(_ partition: Int32) throws(ApiError) {
        guard !partitions.contains(partition) else { return }
        throw ApiError(
            404, "topic \(name) has no partition \(partition); it has \(partitions.count)")
    }
}

extension ApiCall {
    func formats(of topic: String) -> TopicFormats {
        TopicFormats(of: topic, settings: broker.image.overrides(of: .topic(topic)))
    }

    fileprivate func place(_ name: String) throws -> OffsetSpecifier? {
        guard let text = query.text(name) else { return nil }
        guard let place = try? OffsetSpecifier(text) else {
            throw ApiError(
                400,
                "\(name) must be beginning, end, an offset, or a time such as 2026-12-01T10:00Z")
        }
        return place
    }

    fileprivate func cursor(follows: Bool) throws -> ScanCursor? {
        let given = [follows ? request.header("last-event-id") : nil, query.text("cursor")]
        guard let text = given.compactMap({ $0 }).first(where: { !$0.isEmpty }) else {
            return nil
        }
        guard let cursor = ScanCursor(text) else {
            throw ApiError(400, "the cursor is not valid", advice: "Send it as a page gave it.")
        }
        return cursor
    }

    fileprivate func partitions() throws -> [Int32]? {
        guard
            let texts = query.text("partitions")?.split(
                separator: ",", omittingEmptySubsequences: false)
        else { return nil }
        let numbers = texts.compactMap { Int32($0) }
        guard numbers.count == texts.count else {
            throw ApiError(400, "partitions must be numbers with commas between them")
        }
        return Set(numbers).sorted()
    }

    fileprivate func filter() throws -> Filter? {
        let condition = query.text("filter") ?? ""
        let search = query.text("search") ?? ""
        guard !condition.isEmpty || !search.isEmpty else { return nil }
        let filter: Filter
        do {
            filter = try Filter(condition, search: search) { try? PointInTime($0).milliseconds }
        } catch {
            throw ApiError(400, "the filter has a mistake \(error)", position: error.position)
        }
        try hold(filter.byteCount)
        return filter
    }

    fileprivate func style(cuts: Bool) throws -> RecordWriter.Style {
        var style = RecordWriter.Style()
        let encodings = ["auto", "text", "json", "base64", "schema"]
        let formats = KeyFormat.allCases.map(\.rawValue).filter { !encodings.contains($0) }
        style.keyEncoding = PartEncoding(
            rawValue: try query.word("keyEncoding", of: encodings + formats))
        style.valueEncoding = PartEncoding(rawValue: try query.word("valueEncoding", of: encodings))
        if cuts {
            style.previewBytes = Int(try query.integer("previewBytes", in: 16...4 << 20) ?? 16384)
        }
        return style
    }

    fileprivate func fields() throws -> FieldList? {
        guard let fields = query.text("fields"), !fields.isEmpty else { return nil }
        do { return try FieldList(fields) } catch {
            throw ApiError(
                400, "the list of fields has a mistake \(error)", position: error.position)
        }
    }
}
