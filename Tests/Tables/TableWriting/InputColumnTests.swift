import Encoding
import JSONSchemas
import LakeColumns
import SchemaCore
import SchemaFormats
import Testing

@testable import TableWriting

@Suite struct InputColumnTests {
    private static let schema: String = """
        {"type":"object","properties":{"n":{"type":"integer"},"user-id":{"type":"string"},"any":{},
        "ship":{"type":"object","properties":{"zip":{"type":"string"}}}}}
        """

    private func patched(_ text: String, by row: String, removesNulls: Bool = false) throws
        -> String
    {
        var table = TableColumns(mapping: 2)
        table.evolve(
            for: SchemaUse(.value, nil),
            schema: try SchemaType.json.parse(Self.schema, references: []))
        let members = try #require(try JSON.read(Array(row.utf8), numbers: .exact).members)
        let shape = InputColumn(parts: table[.value], declared: nil) { _, _ in nil }
        return String(
            decoding: try shape.setting(members, in: Array(text.utf8), removesNulls: removesNulls),
            as: UTF8.self)
    }

    @Test(arguments: [
        (#" { "n" : 1 ,"x":1.50 }\#n"#, #"{"n":2}"#, #" { "n" : 2 ,"x":1.50 }\#n"#),
        (#"{ }"#, #"{"n":2,"user_id":"a"}"#, #"{"n":2,"user-id":"a" }"#),
        (#"{"\u006e":1}"#, #"{"n":null,"any":null}"#, #"{"\u006e":null}"#),
        (
            #"{"ship":{"zip":"1", "x":[]}}"#, #"{"ship":{"zip":"2"}}"#,
            #"{"ship":{"zip":"2", "x":[]}}"#
        ),
        (#"{"ship":null}"#, #"{"ship":{"zip":"2"}}"#, #"{"ship":{"zip":"2"}}"#),
        (#"{"any":{"a":1}}"#, #"{"any":"{\"b\":1.0}"}"#, #"{"any":{"b":1.0}}"#),
        (#"{"x":1, "n":1, "y":2}"#, #"{"__extra":"{\"z\":3,\"n\":9}"}"#, #"{"n":1,"z":3}"#),
    ])
    func `only the named members change`(text: String, row: String, wanted: String) throws {
        #expect(try patched(text, by: row) == wanted)
    }

    @Test func `a member is removed with its comma`() throws {
        #expect(
            try patched(#"{ "n":1, "x":2 }"#, by: #"{"n":null}"#, removesNulls: true)
                == #"{ "x":2 }"#)
        #expect(
            try patched(#"{"x":2, "n":1}"#, by: #"{"n":null}"#, removesNulls: true) == #"{"x":2}"#)
    }

    @Test func `a null stays where the schema requires it, or where it is data`() throws {
        let text = """
            {"type":"object","properties":{"n":{"type":"integer"},"map":{"type":"object","additionalProperties":{"$ref":"#/$defs/spot"}}},
            "$defs":{"spot":{"anyOf":[{"type":"null"},{"type":"object","properties":{"x":{},"y":{}},"required":["y"]}]}}}
            """
        let schema = try #require(try SchemaType.json.parse(text, references: []) as? JSONSchema)
        let row = try #require(
            JSON(
                reading: Array(
                    #"{"n":null,"map":{"a":null,"b":{"x":null,"y":null}},"other":null}"#.utf8)))
        let forms = RowForms(of: schema)
        #expect(forms.withoutNulls(row).text == #"{"map":{"a":null,"b":{"y":null}},"other":null}"#)
        #expect(forms.declares(.object([("map", row["map"] ?? .null)])) && !forms.declares(row))
    }

    @Test(arguments: [
        ("[1]", #"{"n":1}"#), (#"{"n":1"#, #"{"n":1}"#), ("{}", #"{"m":1}"#),
        ("{}", #"{"n":1,"n":2}"#), ("{}", #"{"__extra":"[]"}"#),
    ])
    func `other texts than objects, and unknown or repeated columns, are refused`(
        text: String, row: String
    ) {
        #expect(throws: DataError.self) { try patched(text, by: row) }
    }
}
