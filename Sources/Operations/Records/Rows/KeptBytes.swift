import Fields
import Filtering
import RecordText
import SchemaClient
import SchemaFormats

/// Searches what a decoded row has in `__value` beyond its columns.
///
/// That is the old row of a change event, and bytes that no field shows, such as Protobuf's unknown fields. Such a match
/// is no reason to erase the row, which may be the one that has replaced a person's data. So only its bytes go.
final class KeptBytes {
    private typealias Search = (filter: Filter, lens: RecordLens)

    private var searches: [Search] = []

    /// `ways` are those of the filter's paths through the columns of the value.
    init(_ options: RecordLens.Options, _ filter: Filter, ways: [ColumnFields.Ways], unwraps: Bool) {
        var options: RecordLens.Options = options
        if unwraps {
            var paths: [FieldPath] = filter.paths
            for (index, own) in ways.enumerated() where !own.steps.isEmpty {
                paths[index].steps = [.member(Array("before".utf8))] + own.steps
            }
            let earlier: Filter = Filter(filter, paths: paths)
            options.filter = earlier
            searches.append((earlier, RecordLens(options, ReservedMemory { _ in })))
        }
        guard ways.contains(where: \.isRoot) else { return }
        options.filter = filter
        options.schemas[.value] = nil
        searches.append((filter, RecordLens(options, ReservedMemory { _ in })))
    }

    /// Whether the condition holds because of these bytes, and not for lack of something.
    ///
    /// `passes` applies a filter to the row with other bytes and fields for its value.
    func match(
        _ bytes: [UInt8], header: [UInt8]?,
        _ passes: (Filter, [UInt8], any PartFields) throws -> Bool
    ) throws -> Bool {
        func holds(_ search: Search, _ bytes: [UInt8], _ header: [UInt8]?) throws -> Bool {
            let fields: any PartFields = try search.lens.read(
                .value, unsafe bytes.span.bytes, header: header)
            return try passes(search.filter, bytes, fields)
        }
        return try searches.contains { try holds($0, bytes, header) && !holds($0, [], nil) }
    }
}
