import JSONSchemas
import SchemaCore
import Testing

@Suite struct JSONComparisonTests {
    private func reasons(reader: String, writer: String) throws -> [String] {
        try JSONSchema("{\(reader)}").incompatibilities(reading: JSONSchema("{\(writer)}"))
    }

    static let closed: String = "'additionalProperties':false"
    static let latest: String = JSONSchema.draft2020

    /// A wide schema, a narrow one, and why the narrow one cannot read the other.
    static let cases: [(String, String, String)] = [
        (
            "'type':'number'", "'type':'integer'",
            "#, the reader expects an integer, but the writer allows a number"
        ),
        ("'enum':[1,7]", "'const':1.0", "#, the reader expects 1.0, but the writer allows 7"),
        (
            "'maximum':7", "'exclusiveMaximum':7",
            "#, the reader expects less than 7, but the writer does not"
        ),
        (
            "'multipleOf':0.1", "'multipleOf':0.3",
            "#, the reader expects a multiple of 0.3, but the writer does not"
        ),
        (
            "'minLength':0", "'minLength':3",
            "#, the reader expects at least 3 characters, but the writer does not"
        ),
        (
            "", "'pattern':'a'",
            "#, the reader expects a string that matches 'a', but the writer does not"
        ),
        ("", "'uniqueItems':true", "#, the reader expects unique items, but the writer does not"),
        (
            "", "'properties':{'a':{'type':'null'}}",
            "#/properties/a, the reader restricts the property 'a', which the writer leaves open"
        ),
        (
            "'properties':{'a':{}},\(closed)", closed,
            "#/additionalProperties, the reader refuses the property 'a', which the writer allows"
        ),
        (
            "'patternProperties':{'a':{}},\(closed)", closed,
            "#/additionalProperties, the reader refuses properties that match 'a', which the writer allows"
        ),
        (
            "'properties':{'a':{}}", "'properties':{'a':{}},'required':['a']",
            "#, the reader requires 'a', which has no default and which the writer may omit"
        ),
        (
            "", "'dependencies':{'a':['b']}",
            "#, the reader requires 'b' beside 'a', but the writer does not"
        ),
        (
            "'items':[{}]", "'items':[{}],'additionalItems':false",
            "#/additionalItems, the reader refuses further items, which the writer allows"
        ),
        ("'not':{'const':1}", "'not':{'enum':[1,2]}", "#, the reader has a new or stricter 'not'"),
        (
            "'contains':{}", "'contains':{'const':1}",
            "#, the reader has a new or stricter 'contains'"
        ),
        (
            "'if':{'const':1},'then':{}", "'if':{'const':1},'then':false",
            "#, the reader has a new or stricter 'if'"
        ),
        (
            "'type':['null','array','string']", "'oneOf':[{'type':'null'},{'type':'array'}]",
            "#, the reader has no branch for all that the writer allows"
        ),
        (
            "'anyOf':[{'const':1},{'const':2}]", "'oneOf':[{'const':1},{'const':2}]",
            "#, the reader has oneOf where the writer has anyOf"
        ),
        (
            "\(latest),'allOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false",
            "\(latest),'unevaluatedProperties':false",
            "#/unevaluatedProperties, the reader refuses the property 'a', which the writer allows"
        ),
        (
            "'items':{'$ref':'#'},'maxItems':3", "'items':{'$ref':'#'},'maxItems':2",
            "#, the reader expects at most 2 items, but the writer does not"
        ),
    ]

    @Test(arguments: cases)
    func `a wide schema reads a narrow one, but not the reverse`(
        wide: String, narrow: String, reason: String
    ) throws {
        #expect(try reasons(reader: wide, writer: narrow) == [])
        #expect(try reasons(reader: narrow, writer: wide) == ["at " + JSONSchema.quoted(reason)])
    }

    @Test(arguments: [("", "items"), ("\(latest),", "prefixItems")])
    func `a list becomes a tuple only if that restricts nothing`(draft: String, tuple: String)
        throws
    {
        let list = "\(draft)'items':{'type':'integer'}"
        let reason =
            "at #/\(tuple)/1, the reader has a schema for item 1, but the writer has one for all items"
        let reader = "\(draft)'\(tuple)':[{},{'type':'integer'}]"
        #expect(try reasons(reader: reader, writer: list) == [reason])
    }

    static let lenient: [(String, String)] = [
        ("'properties':{'a':{'default':1}},'required':['a']", ""),
        ("'required':['a']", ""),
        ("'type':'object'", "'properties':{}"),
        ("\(JSONSchema.draft4),'type':'integer'", "'type':'integer'"),
    ]

    @Test(arguments: lenient)
    func `what Confluent lets pass is compatible`(reader: String, writer: String) throws {
        #expect(try reasons(reader: reader, writer: writer) == [])
    }

    @Test(arguments: [
        "'anyOf':[{'$ref':'#'},{'type':'null'}]",
        "\(latest),'items':{},'anyOf':[{'unevaluatedItems':false}]",
        "'patternProperties':{'a':{}},'anyOf':[{'patternProperties':{'b':{}},\(closed)}]",
    ])
    func `a schema reads itself`(keywords: String) throws {
        #expect(try reasons(reader: keywords, writer: keywords) == [])
    }

    @Test func `a success that rested on a failed pair is taken back`() throws {
        let types =
            "'a':{'items':{'$ref':'#/b'},'required':['x'],'properties':{'x':{}}},'b':{'items':{'$ref':'#/a'}}"
        let reader = "'items':[{'anyOf':[{'$ref':'#/a'},{}]},{'$ref':'#/b'}],\(types)"
        let writer =
            "'items':[{'$ref':'#/a'},{'$ref':'#/b'}],'a':{'items':{'$ref':'#/b'}},'b':{'items':{'$ref':'#/a'}}"
        #expect(try reasons(reader: reader, writer: writer).count == 1)
    }

    @Test func `a long chain of definitions is compared to its end`() throws {
        let links = JSONSchema.list(500) { "{'items':{'$ref':'#/d/\($0 + 1)'}}" }
        let wide = "'$ref':'#/d/0','d':[\(links),{}]"
        let narrow = "'$ref':'#/d/0','d':[\(links),false]"
        #expect(try reasons(reader: wide, writer: narrow) == [])
        #expect(
            try reasons(reader: narrow, writer: wide) == [
                "at #/d/500, the reader allows no value, but the writer does"
            ])
    }

    @Test func `long unions in the same order are compared in few steps`() throws {
        let branches = JSONSchema.list(2_000) { "{'const':\($0)}" }
        #expect(
            try reasons(
                reader: "'oneOf':[{'const':-1},\(branches)]", writer: "'oneOf':[\(branches)]") == []
        )
    }

    @Test func `there are at most 50 reasons`() throws {
        let properties = JSONSchema.list(60) { "'\($0)':false" }
        #expect(try reasons(reader: "'properties':{\(properties)}", writer: "").count == 50)
    }

    @Test func `a comparison runs out of steps`() {
        let parts = "'allOf':[\(JSONSchema.list(3_000) { _ in "{'uniqueItems':true}" })]"
        #expect(throws: SchemaError("the comparison takes more than 5000000 steps")) {
            try reasons(reader: parts, writer: parts)
        }
    }
}
