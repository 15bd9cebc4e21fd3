import Fields
import Parquet
import SchemaFormats
import Testing

struct PlanTests {
    /// The row of a record of a subject's first version, in a table that has met the newest version first.
    private struct Row {
        var cells: [Bound?] = []
        let isLossy: Bool
        let change: (op: UInt8, hasRow: Bool)

        init(
            _ type: SchemaType, _ texts: [String], _ json: String,
            version: MappingVersion = .second, unwraps: Bool = false
        ) throws {
            let subject = try SubjectFixture(type, texts)
            var columns: [Column] = []
            var evolution = Evolution(lastID: 0, fit: .widening)
            var source = Source(plain: .string, for: .value)
            for (own, schema) in subject.schemas.enumerated().reversed() {
                source = try Source(
                    schema, message: [], for: .value, version: version,
                    lineage: Lineage(versions: subject.schemas, own: own), unwraps: unwraps)
                evolution.place(&source.root.parts, in: &columns)
            }
            let plan = Plan(source, columns: columns, leaves: 0..<columns.leafCount)
            let payload = try subject.payload(json)
            var filled = Cells(fields: columns.map(\.field))
            try unsafe plan.fill(payload.span.bytes, &filled)
            for leaf in 0..<columns.leafCount { cells.append(filled.rows.openValue(of: leaf)) }
            filled.rows.endRow()
            isLossy = filled.isLossy
            change = plan.change(in: filled)
        }
    }

    @Test func `an old record fills renamed columns, and those of later fields with defaults`()
        throws
    {
        let inner =
            avroRecord(["x": "int", "dropped": "int"], name: "S")
            + #","default":{"x":4,"dropped":5}"#
        let texts = [
            avroRecord(["a": "int"]),
            avroRecord(["b": #""int","aliases":["a"]"#, "s": inner, "none": "int"]),
            avroRecord([
                "c": #""int","aliases":["b"]"#,
                "s": avroRecord(["y": #"["int","null"],"default":6"#, "x": "int"], name: "S"),
            ]),
        ]
        #expect(
            try Row(.avro, texts, #"{"a":7}"#).cells == [
                .integer(7), .integer(6), .integer(4), .integer(5), nil,
            ])
    }

    @Test func `a float fills a column of doubles`() throws {
        let avro = ["float", "double"].map { avroRecord(["a": $0]) }
        let protobuf = ["google.protobuf.FloatValue", "double"].map { protoMessage("\($0) a = 1;") }
        #expect(try Row(.avro, avro, #"{"a":1.5}"#).cells == [.floating(1.5)])
        #expect(try Row(.protobuf, protobuf, #"{"a":1.5}"#).cells == [.floating(1.5)])
    }

    @Test func `a text that is no date loses only its own cell`() throws {
        let text =
            #"{"properties":{"a":{"type":"string","format":"date"},"b":{"type":"string","format":"date-time"}}}"#
        let json = #"{"a":"?","b":"1970-01-01T00:00:01Z"}"#
        let row = try Row(.json, [text], json)
        #expect(row.cells == [nil, .integer(1_000_000), nil])
        #expect(row.isLossy)
        #expect(try Row(.json, [text], json, version: .first).cells[0] == .bytes([0x3f]))
    }

    private static let envelopes: [(SchemaType, String)] = [
        (
            .avro,
            avroRecord([
                "before": #"["null",\#(avroRecord(["n": "int"], name: "V"))]"#,
                "after": #"["null","V"],"default":null"#, "op": "string",
            ])
        ),
        (
            .protobuf,
            protoMessage("V before = 1; V after = 2; string op = 3; message V { int32 n = 1; }")
        ),
        (
            .json,
            #"{"properties":{"op":{"type":"string"},"after":{"properties":{"n":{"type":"integer"}},"additionalProperties":false}}}"#
        ),
    ]

    @Test(arguments: envelopes) func `a change event gives the row after it`(
        type: SchemaType, text: String
    ) throws {
        let update = try Row(
            type, [text], #"{"before":{"n":1},"after":{"n":2},"op":"u"}"#, unwraps: true)
        #expect(update.cells == [.integer(2)])
        #expect(update.change == (UInt8(ascii: "u"), true))
        let delete = try Row(type, [text], #"{"before":{"n":2},"op":"d"}"#, unwraps: true)
        #expect(delete.cells == [nil])
        #expect(delete.change == (UInt8(ascii: "d"), false))
    }
}
