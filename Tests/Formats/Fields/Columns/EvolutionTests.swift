import Fields
import LakeColumns
import Parquet
import SchemaFormats
import Testing

struct EvolutionTests {
    private static func list(_ items: String) -> String { #"{"type":"array","items":\#(items)}"# }

    private static func json(_ names: [String]) -> String {
        let members = names.map { #""\#($0)":{"type":"integer"}"# }.joined(separator: ",")
        return #"{"properties":{\#(members)},"additionalProperties":false}"#
    }

    private static let avro: [([String], String)] = [
        ([avroRecord(["a": "int"]), avroRecord(["b": "int", "a": "long"])], "a long, b long"),
        (
            [avroRecord(["a": "float"]), avroRecord(["a": "double"]), avroRecord(["a": "string"])],
            "a float, a__2 double, a__3 string"
        ),
        (
            [avroRecord(["a": "long"]), avroRecord(["a": avroLogical("time-micros")])],
            "a long, a__2 long"
        ),
        ([avroRecord(["id": "int"]), avroRecord(["ID": "int"])], "id long, ID__2 long"),
        (
            [
                avroRecord(["a": "int"]), avroRecord(["b": #""int","aliases":["a"]"#]),
                avroRecord(["b": "int"]),
            ], "a long"
        ),
        (
            [avroRecord(["a": "int"]), avroRecord(["b": #""int","aliases":["a"]"#, "a": "int"])],
            "a long, b long"
        ),
        (
            ["x", "y"].map { avroRecord(["a": list(avroRecord([($0, "int")], name: "S"))]) },
            "a [{x long, y long}]"
        ),
        ([#""int""#, #""bytes""#].map { avroRecord(["a": list($0)]) }, "a [long], a__2 [binary]"),
        (
            [avroRecord(["__offset": "int", "_partition": "int", "__key_decoded": "int"])],
            "__offset__2 long, _partition__2 long, __key_decoded__2 long"
        ),
    ]

    private static let protobuf: [([String], String)] = [
        (["int32 a = 1;", "sint64 b = 1;"], "a long"),
        (["int32 a = 1;", "int32 a = 2;"], "a long"),
        (["int32 a = 1;", "int32 b = 1;", "int32 c = 1; int32 b = 2;"], "a long, c long"),
        (
            ["int32 a = 1; int32 b = 2; int32 c = 3;", "int32 c = 1; int32 d = 2;"],
            "a long, b long, c long, d long"
        ),
        (["int32 a = 1;", "int32 b = 1; string a = 2;"], "a long, b long, a__2 string"),
        (["int32 a = 1;", "string a = 1;"], "a long, a__2 string"),
    ]

    private static let histories: [(SchemaType, [String], String)] =
        avro.map { (.avro, $0.0, $0.1) }
        + protobuf.map { (.protobuf, $0.0.map { protoMessage($0) }, $0.1) }
        + [(.json, [json(["a.b", "a b", "", "1"])], "a_b long, a_b__2 long, _ long, _1 long")]

    @Test(arguments: histories)
    func `a field finds its column or gets a new one`(
        type: SchemaType, schemas: [String], columns: String
    ) throws {
        #expect(try TableColumns(type, schemas).outline == columns)
    }

    @Test(arguments: histories)
    func `leaves keep their ids and types, and known schemas change nothing`(
        type: SchemaType, schemas: [String], _: String
    ) throws {
        let first = try TableColumns(type, [schemas[0]])
        let last = try TableColumns(type, schemas)
        let leaves = Leaf.all(of: last.fields)
        #expect(Set(Leaf.all(of: first.fields)).isSubset(of: leaves))
        #expect(Set(leaves.map(\.id)).count == leaves.count)
        #expect(try TableColumns(type, schemas + schemas) == last)
        #expect(TableColumns(last.json) == last)
    }

    private static func decimal(_ precision: Int, _ scale: Int = 2) -> String {
        avroLogical("decimal", "bytes", #","precision":\#(precision),"scale":\#(scale)"#)
    }

    /// The types of a field, how many of them came while the table could not widen, and its columns.
    private static let widenings: [([String], Int, String)] = [
        (["float", "double", "float"], 0, "a double"),
        ([decimal(9), decimal(20), decimal(12)].map(list), 0, "a [decimal(20,2)]"),
        ([decimal(9), decimal(12, 3)], 0, "a decimal(9,2), a__2 decimal(12,3)"),
        (["double", "float"], 2, "a double"),
        (["float", "double", "double"], 2, "a float, a__2 double"),
    ]

    @Test(arguments: widenings)
    func `a column is widened only if none holds the field`(
        types: [String], fixed: Int, outline: String
    ) throws {
        var columns = TableColumns(mapping: 2)
        for (index, type) in types.enumerated() {
            let schema = try SchemaType.avro.parse(avroRecord(["a": type]), references: [])
            columns.evolve(for: SchemaUse(.value, nil), schema: schema, widens: index >= fixed)
        }
        let isSplit: Bool = outline.contains("a__2")
        #expect(columns.outline == outline + ", __schema_name string")
        #expect(columns.splitFields.count == (isSplit ? 1 : 0))
        #expect(columns.widenedColumn == (isSplit || fixed > 0 ? nil : "a"))
        #expect(TableColumns(columns.json) == columns)
    }

    @Test func `a field with a new name and type is split, and one in another case is not`() throws
    {
        let schemas = [
            avroRecord(["a": "int"]),
            avroRecord(["b": #""double","aliases":["a"]"#, "A": "string"]),
        ]
        #expect(try TableColumns(.avro, schemas).splitFields.map(\.columns) == [["a", "b"]])
    }

    static let joins: [(types: [String], outline: String)] = [
        (["long", "string", "float"], "a double, a__2 string"),
        ([decimal(9), decimal(12, 3), "int"], "a decimal(22,3)"),
        ([decimal(38, 0), decimal(38, 20)], "a double"),
        ([list(#""int""#), list(decimal(4))], "a [decimal(21,2)]"),
        (["int", list(#""double""#)], "a long, a__2 [double]"),
    ]

    @Test(arguments: joins)
    func `a joined column takes all the numbers of its field`(types: [String], outline: String)
        throws
    {
        let texts: [String] = types.map { avroRecord(["a": $0]) }
        var columns: TableColumns = try TableColumns(.avro, texts)
        columns.joinNumbers(of: .value)
        #expect(columns.outline == outline)
        #expect(TableColumns(columns.json) == columns)
        var again: TableColumns = columns
        for text in texts {
            let schema = try SchemaType.avro.parse(text, references: [])
            again.evolve(for: SchemaUse(.value, nil), schema: schema)
            again.joinNumbers(of: .value)
        }
        #expect(again == columns)
    }

    @Test func `a field that takes over the alias of another is not joined with it`() throws {
        let schemas = [
            avroRecord(["a": "int"]), avroRecord(["b": #""int","aliases":["a"]"#]),
            avroRecord(["a": "int", "b": "double"]),
        ]
        var columns: TableColumns = try TableColumns(.avro, schemas)
        columns.joinNumbers(of: .value)
        #expect(columns.outline == "a long, b double")
    }

    @Test func `no new column takes the name of a partition field`() throws {
        let inner = avroRecord(["at_day": "int", "b_day": "int"], name: "S")
        let text = avroRecord(["at_day": "int", "b_day": "int", "s": inner])
        var columns = TableColumns()
        let schema = try SchemaType.avro.parse(text, references: [])
        columns.evolve(for: SchemaUse(.value, nil), schema: schema, taken: ["at_day", "s.b_day"])
        let fields = columns.fields.prefix(2) + columns.fields[2].type.children
        #expect(fields.map(\.name) == ["at_day__2", "b_day", "at_day", "b_day__2"])
    }

    @Test func `messages of one topic share columns by name, not by number`() throws {
        let text = protoMessage(
            "string id = 1; string note = 2;",
            beside: "message N { string name = 1; string id = 2; }")
        var columns = try TableColumns(.protobuf, [text])
        let schema = try SchemaType.protobuf.parse(text, references: [])
        columns.evolve(for: SchemaUse(.value, nil, message: [1]), schema: schema)
        #expect(columns.outline == "id string, note string, name string")
    }

    @Test func `a name that returns after an alias has its column in any order`() throws {
        let schemas = [
            avroRecord(["a": "int"]), avroRecord(["b": #""int","aliases":["a"]"#]),
            avroRecord(["a": "int", "b": "int"]), avroRecord(["b": "int", "a": "int"]),
        ]
        #expect(try TableColumns(.avro, schemas).outline == "a long, b long")
    }

    @Test func `messages of two packages do not share their numbers`() throws {
        let schemas = ["a", "b"].map {
            #"syntax = "proto3"; package \#($0); message M { int32 \#($0) = 1; }"#
        }
        #expect(try TableColumns(.protobuf, schemas).outline == "a long, b long")
    }
}
