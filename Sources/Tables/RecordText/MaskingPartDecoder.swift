import Bytes
import Configuration
import Encoding
import Fields
import Filtering
import KafkaProtocol
import SchemaClient
import SchemaCore
import SchemaFormats

/// Reads the key or the value of each record, in buffers that it reuses.
///
/// Fields are read from the stored bytes. The part is printed as JSON only if it is shown, searched or masked. A field
/// that a mask may hide is read from the masked text instead. If a mask applies and decoding fails, the whole part is
/// hidden, because the masked fields cannot be located.
final class MaskingPartDecoder {
    let part: RecordPart
    let schemas: PartSchemas?
    private(set) var mask: Mask?
    /// The format in which the present key is shown.
    private(set) var format: KeyFormat?
    /// Why the present record is not decoded.
    private(set) var decodingError: DataError?
    private(set) var masking: Mask.Outcome = .untouched
    /// The type of the present record of `__consumer_offsets`; nil in any other topic.
    private(set) var groupType: Int16?
    private(set) var isPrinted: Bool = false
    /// Whether `reader` has the fields of the present record, and whether `textReader` has.
    private var hasFields: (stored: Bool, text: Bool) = (false, false)

    private let options: MaskingDecoder.Options
    private let paths: [FieldPath]
    /// For each path, its number in the readers; nil for one of another part.
    private var slots: [Int?] = []
    /// For each path, whether the mask may hide it.
    private var isCovered: [Bool] = []
    /// The schemas whose names the mask has learned; nil stands for Connect's JSON.
    private var learned: Set<SchemaIdentifier?> = []
    /// The ids that may mean several schemas, so that the mask cannot tell where its fields are.
    private var ambiguous: Set<SchemaIdentifier> = []
    private let reader: FieldReader
    /// Reads printed or masked JSON; it has each path twice, as given and inside the `payload` of Connect's JSON.
    private let textReader: FieldReader?
    /// For each path of the readers, whether it begins at the envelope of Connect's JSON, unless it names a column.
    private let namesEnvelope: [Bool]
    private var textReaderByteCount: Int = 0
    private let memory: ReservedMemory
    private var buffers: Buffers = Buffers()

    private struct Buffers: ~Copyable {
        var printed: JSONWriter = JSONWriter()
        var masked: ByteBuffer = ByteBuffer()

        func withText<Result>(isMasked: Bool, _ body: (RawSpan) throws -> Result) rethrows -> Result
        {
            if isMasked { try body(masked.bytes) } else { try body(printed.bytes) }
        }
    }

    init(_ part: RecordPart, _ options: MaskingDecoder.Options, _ memory: ReservedMemory) {
        let root: FieldRoot = part == .key ? .key : .value
        self.part = part
        self.options = options
        self.memory = memory
        schemas = options.schemas[part]
        groupType = options.groupParts.contains(part) ? -1 : nil
        paths = options.paths
        var own: [[PathStep]] = []
        for path in paths {
            if path.root == root, !own.contains(path.steps) { own.append(path.steps) }
            slots.append(own.firstIndex(of: path.steps))
        }
        let payload = PathStep.member(Array("payload".utf8))
        mask = MaskPaths(options.masks, of: root).map(Mask.init)
        reader = FieldReader(own, of: part, supplier: schemas, routesConnect: mask != nil)
        namesEnvelope = own.map {
            [nil, payload, .member(Array("schema".utf8))].contains($0.first)
        }
        let spellings = own.flatMap { [$0, $0.isEmpty ? [] : [payload] + $0] }
        textReader = own.isEmpty ? nil : FieldReader(spellings, of: part, supplier: nil)
    }

    /// The schema by which the present record is printed.
    var frame: SchemaFrame? { isPrinted && format == nil ? reader.router.route?.frame : nil }

    /// Lets the filter and the mask of a following reader learn of new versions.
    func beginFetch() {
        schemas?.expire()
        guard schemas?.hasNewLineages() == true else { return }
        reader.router.forget()
        learned = []
    }

    /// Notes the record's key before a part is read alone, because in `__consumer_offsets` the key determines the value's type.
    @inline(__always) func note(key: RawSpan?) {
        if groupType != nil { groupType = GroupRecord.type(ofKey: key) }
    }

    /// Begins a record; a part that is not wanted counts as null.
    ///
    /// - Throws: if the registry fails or memory is short, since a filter would miss the record.
    @inline(__always)
    func read(_ record: borrowing Record, isWanted: Bool = true, needsText: Bool) throws {
        guard isWanted else { return reset() }
        note(key: record.key)
        try read(record.bytes(of: part), needsText: needsText) {
            try $0.read($1, of: record)
        }
    }

    /// Begins a record from the stored bytes of this part; `route` passes them to the reader together with their schema header.
    func read(
        _ stored: RawSpan?, needsText: Bool,
        _ route: (FieldReader, RawSpan) throws -> FieldReader.Outcome
    ) throws {
        reset()
        guard let stored else { return }
        // Masks and unescaping copy the bytes.
        try reserve((mask != nil ? 2 : options.filter != nil ? 1 : 0) * stored.byteCount)
        if part == .key, let chosen = options.keyFormat {
            try reserve(4 * stored.byteCount)
            buffers.printed.removeAll()
            format = chosen.write(stored, into: &buffers.printed)
            isPrinted = format != nil
        }
        if format == nil, let groupType {
            try printGroupRecord(stored, type: groupType)
        } else if format == nil {
            reader.needsFields = textReader != nil || !needsText
            let outcome = try route(reader, stored)
            if mask == nil, case .plain = outcome { return hasFields.stored = true }
            try decode(stored, outcome, needsText: needsText || mask != nil)
        }
        if let mask { try apply(mask, to: stored, &buffers) }
    }

    /// Begins a record whose schema cannot be had.
    func leaveUndecoded(_ stored: RawSpan, because error: DataError) throws {
        try read(stored, needsText: true) { _, _ in .unproven(error) }
    }

    /// Calls `body` with the text of a part that was read with `needsText`.
    func withText<Result>(of stored: RawSpan, _ body: (RawSpan) throws -> Result) rethrows -> Result
    {
        guard isPrinted || masking != .untouched else { return try body(stored) }
        return try buffers.withText(isMasked: masking != .untouched, body)
    }

    /// Lets the mask learn other names.
    func widenMask(_ change: (inout MaskPaths) throws -> Void) rethrows {
        guard var hidden = mask?.paths else { return }
        try change(&hidden)
        mask = Mask(hidden)
        isCovered = paths.map { hidden.mayHide($0.names) }
    }

    @inline(__always) private func reset() {
        format = nil
        if decodingError != nil { decodingError = nil }
        masking = .untouched
        isPrinted = false
        hasFields = (false, false)
    }

    /// Whether the present record is Connect's JSON.
    private var hasEnvelope: Bool { reader.router.route.map { $0.frame == nil } ?? false }

    private func decode(_ stored: RawSpan, _ outcome: FieldReader.Outcome, needsText: Bool) throws {
        switch outcome {
        case .plain:
            hasFields.stored = hasEnvelope
            if hasEnvelope, learned.insert(nil).inserted {
                widenMask { $0.learnEnvelope() }
            }
            return
        case .unproven(let error): return decodingError = error
        case .bad(let error): decodingError = error
        case .decoded:
            hasFields.stored = true
            guard needsText else { return }
        }
        // A record that has no typed fields may still be printed, and its text then has fields.
        guard let route = reader.router.route, let frame = route.frame else { return }
        if mask != nil, let schemas, !learned.contains(frame.identifier) {
            try widenMask { $0.learn(try schemas.lineage(of: frame.identifier)) }
            let others = try options.maskLineages(frame.identifier, schemas)
            widenMask { for versions in others ?? [] { $0.learn(versions) } }
            if others == nil { ambiguous.insert(frame.identifier) }
            learned.insert(frame.identifier)
        }
        guard !ambiguous.contains(frame.identifier) else {
            return decodingError = DataError("several contexts have a schema with its id")
        }
        decodingError = try print(
            stored.extracting(reader.router.payload), by: route, into: &buffers.printed)
        isPrinted = decodingError == nil
    }

    private func printGroupRecord(_ stored: RawSpan, type: Int16) throws {
        try reserve(16 * stored.byteCount)
        guard let json = GroupRecord.json(of: part, stored, type: type) else {
            return decodingError = DataError("it is no known record of a group")
        }
        let text = Array(json.text.utf8)
        buffers.printed.removeAll()
        buffers.printed.write(verbatim: unsafe text.span.bytes)
        isPrinted = true
    }

    /// Prints JSON, and retries with four times the output limit if needed, since a few bytes can expand greatly.
    private func print(_ payload: RawSpan, by route: Route, into writer: inout JSONWriter) throws
        -> DataError?
    {
        writer.room = min(SchemaLimits.decodedSize, (256 << 10) + payload.byteCount)
        while true {
            try reserve(2 * writer.room)
            writer.removeAll()
            do throws(DataError) {
                if let codec = mask?.paths.codec(of: route) {
                    try codec.decode(payload, into: &writer)
                } else if !options.validatesJSON, route.isJSON {
                    guard let json = JSONText(payload) else {
                        return DataError("the payload is not JSON")
                    }
                    if json.isCompact {
                        writer.write(verbatim: payload)
                    } else {
                        JSONText.forEachPiece(of: payload) { writer.write(verbatim: $0) }
                    }
                } else {
                    try route.print(payload, into: &writer)
                }
                return nil
            } catch {
                guard writer.count > writer.room, writer.room < SchemaLimits.decodedSize else {
                    return error
                }
                writer.room = min(SchemaLimits.decodedSize, 4 * writer.room)
            }
        }
    }

    private func apply(_ mask: Mask, to stored: RawSpan, _ buffers: inout Buffers) throws {
        func apply(to printed: borrowing JSONWriter, _ masked: inout ByteBuffer) -> Mask.Outcome {
            mask.apply(to: printed.bytes, isDecoded: true, into: &masked)
        }
        if isPrinted {
            try reserve(4 * buffers.printed.count)
            masking = apply(to: buffers.printed, &buffers.masked)
        } else {
            masking =
                decodingError == nil
                ? mask.apply(to: stored, isDecoded: false, into: &buffers.masked) : .hidden
        }
        guard masking == .hidden else { return }
        format = nil
        isPrinted = false
        hasFields.stored = false
        buffers.masked.removeAll()
        for byte in Mask.placeholder { buffers.masked.append(byte) }
    }

    private func reserve(_ byteCount: Int) throws {
        try memory.need(
            byteCount + reader.byteCount + textReaderByteCount,
            for: part == .key ? .key : .value)
    }
}

extension MaskingPartDecoder: PartFields {
    func any(_ path: Int, in stored: RawSpan, for use: FieldUse, _ body: Predicate) -> Bool {
        guard let slot = slots[path] else { return false }
        if paths[path].steps.isEmpty, !isPrinted,
            !hasFields.stored || reader.router.route?.frame == nil
        {
            return withText(of: stored) { body($0, .text) }
        }
        if hasFields.stored, masking == .untouched || !mayBeMasked(path, slot, in: stored) {
            return reader.any(slot, in: stored, for: use, body)
        }
        guard let textReader else { return false }
        defer { textReaderByteCount = textReader.byteCount }
        return withText(of: stored) { text in
            if !hasFields.text { textReader.read(json: text) }
            hasFields.text = true
            let isInPayload: Bool =
                hasEnvelope && (!namesEnvelope[slot] || reader.namesColumn(slot))
            return textReader.any(2 * slot + (isInPayload ? 1 : 0), in: text, for: use, body)
        }
    }

    func testText(of stored: RawSpan, _ body: (RawSpan) -> Bool) -> Bool {
        withText(of: stored, body)
    }

    /// Whether the mask may hide a value of the path, or something inside it.
    private func mayBeMasked(_ path: Int, _ slot: Int, in stored: RawSpan) -> Bool {
        guard let mask else { return false }
        if isCovered[path] { return true }
        return reader.any(slot, in: stored, for: .display) { json, _ in mask.mayHaveFields(json) }
    }
}
