import Filtering
import LakeColumns
import Parquet
import RecordText
import RowFiltering
import SchemaCore
import SchemaFormats
import Testing

@Suite struct RowFilterTests {
    private static let schema: String = """
        {"type":"record","name":"R","fields":[{"name":"n","type":"long"},{"name":"price","type":"double"},
        {"name":"note","type":["null","string"]},{"name":"tags","type":{"type":"array","items":"long"}},
        {"name":"day","type":{"type":"int","logicalType":"date"}}]}
        """
    private static let row: [String: RowValue] = [
        "n": .integer(5), "price": .floating(1.5), "tags": .group([.integer(1), .integer(2)]),
        "day": .integer(1), "__offset": .integer(7), "__schema_id": .integer(1),
        "__headers": .group([.group([.bytes(Array("h".utf8)), .bytes(Array("x".utf8))])]),
    ]

    enum Verdict { case passes, fails, unknownField, objection, doubt }

    static let cases: [(String, Verdict)] = [
        ("n = 5 and price < 2", .passes), ("n > 5", .fails), ("note != 'a'", .passes),
        ("note = null", .passes),
        ("note = 'a'", .fails), ("tags[*] = 2", .passes), ("tags[0] = 2", .fails),
        ("day = '1970-01-02'", .passes),
        ("offset = 7 and headers.h = 'x'", .passes), ("m = 5", .unknownField),
        ("headers.g = 'x'", .unknownField),
        ("price like '1%'", .objection), ("day = 1", .objection), ("timestamp > 5", .doubt),
    ]

    @Test(arguments: cases)
    func `a row has the result of its record, or says why it cannot`(text: String, wanted: Verdict)
        throws
    {
        var table = TableColumns(mapping: 2)
        table.evolve(
            for: SchemaUse(.value, nil),
            schema: try SchemaType.avro.parse(Self.schema, references: []))
        var options = MaskingDecoder.Options()
        options.filter = try Filter(text) { _ in nil }
        #expect(try verdict(of: RowFilter(options, for: table)) == wanted)
    }

    private func verdict(of filter: RowFilter) throws -> Verdict {
        guard filter.objection == nil else { return .objection }
        do {
            let passes: Bool = try filter.passes(filter.fields.map { Self.row[$0.name] ?? .null })
            return !filter.unknownPaths.isEmpty ? .unknownField : passes ? .passes : .fails
        } catch is RowFilter.Doubt {
            return .doubt
        }
    }
}
