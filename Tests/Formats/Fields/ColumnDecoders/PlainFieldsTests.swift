import Encoding
import Fields
import Parquet
import SchemaCore
import SchemaFormats
import Testing

struct PlainFieldsTests {
    private static let types: [String] = [
        #""long""#, #"["null","string"]"#, #""int""#, #""boolean""#, #""string""#,
        #"["long","null"]"#,
        #"{"type":"enum","name":"E","symbols":["A","B"]}"#, #""long""#,
    ]

    /// What Avro's own decoder makes of a payload; nil if it refuses it.
    private func printed(_ payload: [UInt8], _ schema: any Schema) throws -> [Bound?]? {
        var writer = JSONWriter()
        let codec = try schema.codec(message: [])
        guard (try? unsafe codec.decode(payload.span.bytes, into: &writer)) != nil else {
            return nil
        }
        return try JSON.read(Array(writer.text.utf8), numbers: .exact).members?.map { _, value in
            value.string.map { .bytes(Array($0.utf8)) }
                ?? (value.integer ?? value.boolean.map { $0 ? 1 : 0 }).map { .integer(Int128($0)) }
        }
    }

    @Test(arguments: [
        #"[1,null,2,true,"tea",3,"A",4]"#,
        #"[-9223372036854775808,"größer als 16 Bytes",-2147483648,false,"",null,"B",36028797018963967]"#,
        #"[36028797018963968,"12345678",2147483647,true,"abcd",-300,"B",1700000000000]"#,
    ])
    func `a payload with any byte changed or cut off has the values that Avro's decoder finds`(
        values: String
    ) throws {
        let fields = Self.types.enumerated().map { #"{"name":"f\#($0)","type":\#($1)}"# }.joined(
            separator: ",")
        let subject = try SubjectFixture(
            .avro, [#"{"type":"record","name":"R","fields":[\#(fields)]}"#])
        var source = try Source(subject.schemas[0], message: [], for: .value, version: .second)
        var columns: [Column] = []
        var evolution = Evolution(lastID: 0, fit: .widening)
        evolution.place(&source.root.parts, in: &columns)
        let plan = Plan(source, columns: columns, leaves: 0..<columns.leafCount)
        let items = try #require(JSON.read(Array(values.utf8), numbers: .exact).items)
        let good = try subject.payload(JSON.object(items.enumerated().map { ("f\($0)", $1) }).text)
        var payloads: [[UInt8]] = (0...good.count).map { Array(good[..<$0]) }
        for place in good.indices {
            for byte: UInt8 in [0, 1, 2, 4, 0x7f, 0x80, 0xff] {
                payloads.append(good)
                payloads[payloads.count - 1][place] = byte
            }
        }
        for payload in payloads {
            var cells = Cells(fields: columns.map(\.field))
            var found: [Bound?]?
            if (try? unsafe plan.fill(payload.span.bytes, &cells)) != nil {
                found = []
                for leaf in columns.indices { found?.append(cells.rows.openValue(of: leaf)) }
            }
            #expect(try found == printed(payload, subject.schemas[0]), "\(payload)")
        }
    }
}
