import Encoding
import Fields
import Filtering
import RecordText
import SchemaFormats

/// Searches what a row has in `__value` beyond its columns.
///
/// That is the old row of a change event, a value that did not fit its column, and bytes that no field shows.
final class KeptBytes {
    /// Applies a filter to the row with other bytes and fields for its value.
    typealias Test = (Filter, [UInt8], any PartFields) throws -> Bool

    /// What meets the condition.
    enum Finding {
        /// The row's own value.
        case row
        /// Only the other bytes match. The row may have replaced a person's data, so only these bytes are erased.
        case bytes
        /// Nothing readable matches, but the value has Protobuf fields that its schema does not declare.
        case unknownFields
    }

    private struct Search {
        let filter: Filter
        let decoder: MaskingDecoder

        init(_ filter: Filter, _ options: MaskingDecoder.Options) {
            var options: MaskingDecoder.Options = options
            options.filter = filter
            self.filter = filter
            decoder = MaskingDecoder(options, ReservedMemory { _ in })
        }

        init?(_ condition: String, _ options: MaskingDecoder.Options) {
            guard let filter = try? Filter(condition, time: { _ in nil }) else { return nil }
            self.init(filter, options)
        }
    }

    private var before: Search?
    private var hasBefore: Search?
    private var after: Search?
    private var raw: Search?
    private var hasUnknownFields: Search?

    /// `value` has the ways of the filter's paths through the columns.
    init(_ options: MaskingDecoder.Options, _ filter: Filter, _ value: ColumnFields, unwraps: Bool)
    {
        func search(in member: String) -> Search {
            var paths: [FieldPath] = filter.paths
            for (index, own) in value.ways.enumerated() where !own.steps.isEmpty {
                paths[index].steps = [.member(Array(member.utf8))] + own.steps
            }
            return Search(Filter(filter, paths: paths), options)
        }
        if unwraps {
            before = search(in: "before")
            after = search(in: "after")
            hasBefore = Search("before is not null", options)
        }
        if options.readsMembers(of: .value), value.columns.contains(where: \.isProtobuf) {
            hasUnknownFields = Search(#"value contains '"@unknown":'"#, options)
        }
        guard value.ways.contains(where: \.isRoot) else { return }
        var undecoded: MaskingDecoder.Options = options
        undecoded.schemas[.value] = nil
        raw = Search(filter, undecoded)
    }

    /// Searches a row that does not meet the condition; `hasUnfit` says that a value is missing in its column.
    func search(_ bytes: [UInt8], header: [UInt8]?, isDecoded: Bool, hasUnfit: Bool, _ test: Test)
        throws -> Finding?
    {
        func holds(_ search: Search?, _ bytes: [UInt8]) throws -> Bool {
            guard let search else { return false }
            let fields: any PartFields = try search.decoder.read(
                .value, unsafe bytes.span.bytes, header: bytes.isEmpty ? nil : header)
            return try test(search.filter, bytes, fields)
        }
        // A condition such as `x is null` also holds for empty bytes, which is not a match.
        func finds(_ search: Search?, in bytes: [UInt8]?) throws -> Bool {
            try bytes.map { try holds(search, $0) && !holds(search, []) } ?? false
        }
        if isDecoded, hasUnfit, try finds(after, in: bytes) { return .row }
        if try finds(raw, in: bytes) || raw != nil && finds(raw, in: Self.unescaped(bytes)) {
            return isDecoded ? .bytes : .row
        }
        guard isDecoded else { return nil }
        if try holds(before, bytes), try holds(hasBefore, bytes) { return .bytes }
        return try holds(hasUnknownFields, bytes) ? .unknownFields : nil
    }

    /// The same JSON without the escapes that it does not need; nil if it has no escape, or is no JSON.
    private static func unescaped(_ bytes: [UInt8]) -> [UInt8]? {
        guard bytes.contains(UInt8(ascii: "\\")) else { return nil }
        return JSON(reading: bytes.first == 0 ? Array(bytes.dropFirst(5)) : bytes).map {
            Array($0.text.utf8)
        }
    }
}
