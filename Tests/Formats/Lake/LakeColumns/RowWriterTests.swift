import Bytes
import Fields
import KafkaProtocol
import LakeColumns
import Parquet
import SchemaCore
import SchemaFormats
import Testing

struct RowWriterTests {
    /// What became of one value, in a table that has evolved for it.
    private struct Row {
        var missing: [SchemaUse] = []
        var cells: [String: Bound] = [:]
        var isGood: Bool = false

        /// The registry has the schema under the id 1.
        init(
            _ value: [UInt8], mode: ColumnMode = .auto, _ type: SchemaType = .avro,
            _ text: String = #""int""#
        )
            throws
        {
            try self.init(value, mode: mode, SubjectFixture(type, [text]), mapping: 1)
        }

        /// The table has had records of the `earlier` versions.
        init(
            _ value: [UInt8], mode: ColumnMode = .auto, _ subject: SubjectFixture, mapping: Int = 2,
            earlier: [Int32] = [], timestamp: Int64 = 5
        ) throws {
            let modes = ColumnModes(key: .auto, value: mode)
            var columns = TableColumns(mapping: mapping)
            for id in earlier { try columns.evolve(for: SchemaUse(.value, .id(id)), by: subject) }
            columns.evolve(for: modes)
            var builder = RecordBatchBuilder()
            builder.append(timestamp: 0, key: nil, value: value)
            let bytes = builder.finish()
            var writer = RowWriter(columns, modes: modes) { _ in subject }
            try RecordBatch(atFrontOf: bytes.bytes).forEachRecord { record in
                let place = RowOrigin(partition: 3, leaderEpoch: 7, offset: 9, timestamp: timestamp)
                for _ in 0..<2 {
                    do { try writer.prepare(record, at: place) } catch {
                        guard let use = (error as? MissingColumns)?.use else { return false }
                        missing.append(use)
                        try? columns.evolve(for: use, by: subject)
                        writer = RowWriter(columns, modes: modes) { _ in subject }
                    }
                }
                for field in columns.fields {
                    cells[field.name] = writer.value(ofField: field.id, in: record, at: place)
                }
                var rows = RowGroup(fields: columns.fields)
                isGood = writer.append(record, at: place, to: &rows)
                return true
            }
        }
    }

    private static let frame: [UInt8] = [0, 0, 0, 0, 1]

    private static func text(_ text: String) -> Bound { .bytes(Array(text.utf8)) }

    @Test func `a writer asks for the columns of a message, and the row has its name`() throws {
        let subject = try SubjectFixture(.protobuf, [protoMessage("", beside: "message N {}")])
        let second = try Row(Self.frame + [2, 2], subject)
        #expect(second.missing == [SchemaUse(.value, .id(1), message: [1])])
        #expect(second.cells["__schema_name"] == Self.text("N"))
        #expect(try Row(Self.frame + [0], subject).cells["__schema_name"] == Self.text("M"))
        #expect(try Row(Self.frame + [2], mode: .bytes).missing.isEmpty)
    }

    @Test func `an old producer fills renamed columns and defaults, from mapping 2 on`() throws {
        let newer = avroRecord(["b": #""int","aliases":["a"]"#, "c": #""int","default":7"#])
        let subject = try SubjectFixture(.avro, [avroRecord(["a": "int"]), newer])
        func cells(mapping: Int) throws -> [String: Bound] {
            try Row(Self.frame + [2], subject, mapping: mapping, earlier: [2]).cells.filter {
                $0.key.count == 1
            }
        }
        #expect(try cells(mapping: 2) == ["b": .integer(1), "c": .integer(7)])
        #expect(try cells(mapping: 1) == ["a": .integer(1)])
    }

    @Test(
        arguments: [(15, [2, 4], 1), (25, [4, 2], 2), (35, [4, 2], 2), (15, [2], 3)]
            as [(Int64, [UInt8], Int128)])
    func `Avro without an id has the version of its time, or the newest that it fits`(
        time: Int64, payload: [UInt8], id: Int128
    ) throws {
        let versions = [["a", "b"], ["b", "a"], ["a"]].map { avroRecord($0.map { ($0, "int") }) }
        let row = try Row(payload, mode: .latest, SubjectFixture(.avro, versions), timestamp: time)
        #expect(row.cells["a"] == .integer(1))
        #expect(row.cells["__schema_id"] == .integer(id))
    }

    @Test func `each field gives its value before the row is placed`() throws {
        let schema = avroRecord([
            "s": "string", "n": #"["null","int"]"#, "f": "float", "b": "boolean",
            "d": avroLogical("decimal", "bytes", #","precision":20"#),
        ])
        let row = try Row(Self.frame + [2, 0x61, 0, 0, 0, 0xc0, 0x3f, 1, 2, 0xfe], .avro, schema)
        let expected: [String: Bound] = [
            "s": Self.text("a"), "f": .floating(1.5), "b": .integer(1), "d": .integer(-2),
            "__partition": .integer(3), "__leader_epoch": .integer(7), "__offset": .integer(9),
            "__timestamp": .integer(5_000), "__schema_id": .integer(1),
        ]
        #expect(row.cells == expected)
        #expect(row.isGood)
    }

    private static let nulls: String = #"{"type":"array","items":"null"}"#
    private static let chain: String = avroRecord(["next": #"["null","R"]"#])
    private static let wide: String = avroRecord((0..<2_001).map { ("f\($0)", "null") })

    private static let bad: [(SchemaType, String, [UInt8], String)] = [
        (
            .avro, avroRecord(["a": "int", "b": "string"]), [2, 2, 0xff],
            "field b: the string is not UTF-8"
        ),
        (.avro, #""int""#, [2, 2], "the value ends after 1 of 2 bytes"),
        (.avro, nulls, [0xfe, 0xff, 0xff, 0xff, 0x0f, 0], "its cells would take too much memory"),
        (.avro, #"{"type":"map","values":"null"}"#, [4, 0, 0, 0], "a key comes twice"),
        (.avro, chain, [UInt8](repeating: 2, count: 9_000), "deeper than 100 levels"),
        (.avro, wide, [], "the table would have more than 2000 leaf columns"),
        (.protobuf, protoMessage("int32 a = 1;"), [2, 2], "no message at the position [1]"),
        (
            .protobuf, protoMessage("int32 a = 1;"), [0, 8],
            "the data ends too early, or a number is too long"
        ),
        (
            .protobuf, protoMessage("int32 a = 1;"), [0] + [UInt8](repeating: 0x13, count: 9_000),
            "groups nest too deeply"
        ),
        (.json, "{}", [UInt8](repeating: 0x5b, count: 9_000), "deeper than 128 levels"),
        (
            .json, #"{"items":{"type":"integer"}}"#, Array("[1,1.5]".utf8),
            "field [1]: the number is no integer of 64 bits"
        ),
    ]

    @Test(arguments: bad.indices) func `a bad record keeps its bytes and the reason`(index: Int)
        throws
    {
        let (type, schema, payload, reason) = Self.bad[index]
        let row = try Row(Self.frame + payload, type, schema)
        guard case .bytes(let error)? = row.cells["__error"] else {
            Issue.record("it has no reason")
            return
        }
        #expect(String(decoding: error, as: UTF8.self).hasSuffix(reason))
        #expect(row.cells["__value"] == .bytes(Self.frame + payload))
        #expect(!row.isGood)
        #expect(row.cells.keys.allSatisfy { $0.hasPrefix("__") })
    }

    @Test(
        arguments: [ColumnMode.auto, .schema],
        [[0, 0, 0, 0, 2, 2], [0, 0, 0, 0, 0, 2], [7]] as [[UInt8]])
    func `a value without a schema is bad only in the mode schema`(mode: ColumnMode, value: [UInt8])
        throws
    {
        let row = try Row(value, mode: mode)
        #expect(row.isGood == (mode == .auto))
        #expect(row.cells["__value"] == .bytes(value))
    }

    @Test func `deep JSON is bad in every mode that reads JSON`() throws {
        let deep = [UInt8](repeating: 0x5b, count: 129) + [UInt8](repeating: 0x5d, count: 129)
        for mode in [ColumnMode.json, .variant] {
            #expect(try !Row(deep, mode: mode).isGood)
            #expect(try Row(Array(deep[1..<257]), mode: mode).isGood)
        }
    }

    @Test func `Avro without an id keeps its bytes, because its schema is a guess`() throws {
        let row = try Row([2], mode: .latest)
        #expect(row.cells["value"] == .integer(1))
        #expect(row.cells["__value"] == .bytes([2]))
    }
}
