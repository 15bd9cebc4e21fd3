package import Configuration
import Encoding
import Fields
package import Filtering
package import KafkaClient
package import KafkaProtocol
package import SchemaClient
import SchemaCore
package import SchemaFormats

/// Turns the stored records of a topic into what a reader may see: decoded by their schemas, and then masked.
///
/// The filter, the list of fields and the printed record all go through the same decoder, in the HTTP API and on the
/// command line. A filter therefore cannot match on a field that the response hides.
package final class MaskingDecoder {
    /// What a reader asks for, and what it may not see.
    package struct Options {
        package var filter: Filter?
        package var fields: FieldList?
        /// Paths such as `["value", "card"]`.
        package var masks: [[String]] = []
        /// Returns further schema versions, by subject, from which masks learn field names; nil hides the schema's records entirely.
        package var maskLineages: (SchemaIdentifier, PartSchemas) throws -> [[CompiledSchema]]? = {
            _, _ in []
        }
        /// The schemas of the parts that are decoded.
        package var schemas: [RecordPart: PartSchemas] = [:]
        package var keyFormat: KeyFormat?
        /// The parts that are decoded as those of `__consumer_offsets`.
        package var groupParts: [RecordPart] = []
        /// Whether a payload is validated by its JSON Schema, which takes many times its size in memory.
        package var validatesJSON: Bool = false

        package init() {}

        /// Whether the filter or the list has a path into a part.
        package func readsMembers(of part: RecordPart) -> Bool {
            paths.contains { $0.root.rawValue == part.rawValue && !$0.steps.isEmpty }
        }

        /// The paths of the filter, and then those of the list.
        var paths: [FieldPath] { (filter?.paths ?? []) + (fields?.paths ?? []) }
    }

    /// The parts of a record that are read.
    private struct Wanted {
        let key: Bool
        let value: Bool
        let headers: Bool
        let text: Bool

        init(_ paths: [FieldPath], text: Bool) {
            key = text || paths.contains { $0.root == .key }
            value = text || paths.contains { $0.root == .value }
            headers = text || paths.contains { $0.root == .headers }
            self.text = text
        }
    }

    let options: Options
    let key: MaskingPartDecoder
    let value: MaskingPartDecoder
    let headers: HeaderList = HeaderList()
    let memory: ReservedMemory
    /// Whether a header of the present record is masked.
    private(set) var hidesHeader: Bool = false
    private let headerMask: Mask?
    private let parts: RecordView.Parts
    private let filtered: Wanted

    package init(_ options: Options, _ memory: ReservedMemory) {
        self.options = options
        self.memory = memory
        key = MaskingPartDecoder(.key, options, memory)
        value = MaskingPartDecoder(.value, options, memory)
        headerMask = MaskPaths(options.masks, of: .headers).map(Mask.init)
        parts = RecordView.Parts(key: key, value: value, headers: headers)
        filtered = Wanted(options.filter?.paths ?? [], text: options.filter?.searches ?? false)
    }

    /// Must be called for each fetch, because its records may use schema versions that are not cached yet.
    package func beginFetch() {
        key.beginFetch()
        value.beginFetch()
    }

    /// The bytes of the key and the value that a reader may count; the size of a masked part would betray its fields.
    package func openByteCount(of record: borrowing Record) -> Int {
        (key.mask == nil ? record.key?.byteCount ?? 0 : 0)
            + (value.mask == nil ? record.value?.byteCount ?? 0 : 0)
    }

    /// Whether the record meets the filter.
    package func passes(_ record: borrowing Record, at place: RecordPosition, in partition: Int32)
        throws -> Bool
    {
        guard let filter = options.filter else { return true }
        if filtered.headers { try loadHeaders(of: record) }
        try key.read(record, isWanted: filtered.key, needsText: filtered.text)
        try value.read(record, isWanted: filtered.value, needsText: filtered.text)
        let facts = (partition, place.offset.rawValue, place.timestamp)
        return try filter.passes(RecordView(facts, key: record.key, value: record.value, parts))
    }

    /// Reads a key or a value without its record; `header` is the value of the header that names its schema.
    package func read(_ part: RecordPart, _ stored: RawSpan, header: [UInt8]?) throws
        -> any PartFields
    {
        let decoder = part == .key ? key : value
        try decoder.read(stored, needsText: false) { reader, bytes in
            guard let header else { return try reader.read(bytes, header: nil) }
            return try reader.read(bytes, header: unsafe header.span.bytes)
        }
        return decoder
    }

    /// Why a part of the present record is not decoded; nil also if it was not read.
    package func flaw(of part: RecordPart) -> String? {
        (part == .key ? key : value).decodingError?.description
    }

    /// Whether the filter has looked for fields in a part of the present record that cannot be decoded.
    package var hasMissedFields: Bool {
        guard key.decodingError != nil || value.decodingError != nil else { return false }
        return options.filter?.paths.contains { path in
            !path.steps.isEmpty
                && (path.root == .key && key.decodingError != nil
                    || path.root == .value && value.decodingError != nil)
        } ?? false
    }

    /// The listed fields of a record whose parts and headers have been read.
    func fields(
        _ list: FieldList, _ facts: RecordView.Facts, key: RawSpan?, value: RawSpan?, limit: Int
    )
        throws -> (json: JSON, isCut: Bool)
    {
        let view = RecordView(facts, key: key, value: value, parts)
        return try list.object(of: view, first: options.filter?.paths.count ?? 0, limit: limit) {
            try memory.need(8 * $0, for: .record)
        }
    }

    /// Whether a lookup by a field could reveal what a mask hides, under any version of the topic's subjects.
    package func hides(_ field: IndexedField) throws -> Bool {
        guard field.path[0] == "value" else {
            return headerMask?.paths.mayHide(field.path) ?? false
        }
        try value.widenMask { $0.learn(try value.schemas?.versions() ?? []) }
        return value.mask?.paths.mayHide(field.path) ?? false
    }

    /// Whether a lookup by a field could reveal masked data under one record's schema; nil if the record cannot be decoded.
    package func hides(_ field: IndexedField, in record: borrowing Record) throws -> Bool? {
        guard field.path[0] == "value", value.mask != nil else { return false }
        try value.read(record, needsText: false)
        return value.decodingError == nil ? value.mask?.paths.mayHide(field.path) : nil
    }

    func loadHeaders(of record: borrowing Record) throws {
        headers.removeAll()
        hidesHeader = false
        var byteCount = 0
        try record.forEachHeader { header in
            byteCount += 48 + header.name.byteCount + (header.value?.byteCount ?? 0)
            try memory.need(2 * byteCount, for: .headers)
            guard headerMask?.hides(header: header.name) == true else {
                return headers.append(name: header.name, value: header.value)
            }
            hidesHeader = true
            let placeholder = Mask.placeholder
            headers.append(name: header.name, value: unsafe placeholder.span.bytes)
        }
    }
}

extension Record {
    /// The key or the value as it is stored.
    @_lifetime(copy self)
    package func bytes(of part: RecordPart) -> RawSpan? { part == .key ? key : value }
}
