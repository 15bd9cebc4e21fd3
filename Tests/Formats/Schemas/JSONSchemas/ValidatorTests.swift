import JSONSchemas
import Testing

@Suite struct JSONValidatorTests {
    static let cases: [(String, String, String)] = [
        ("'maxLength':1,'format':'email'", "'😀'", "'e\u{301}'"),
        ("'required':['\u{e9}']", "{'\u{e9}':1}", "{'e\u{301}':1}"),
        ("'enum':[{'a':1,'b':[2]}]", "{'b':[2.0],'a':1}", "{'a':1,'b':2}"),
        ("'uniqueItems':true", "[1,true,'1',[1],['a','b'],['ab']]", "[{'a':1},{'a':1.0}]"),
        ("'properties':{'a':{'const':1}},'maxProperties':1", "{'a':1,'a':1}", "{'a':2,'a':1}"),
        ("'patternProperties':{'^a':true},'additionalProperties':false", "{'ab':1}", "{'ba':1}"),
        ("'if':{'minimum':5},'then':{'const':6},'else':{'const':1}", "6", "2"),
        ("'dependencies':{'a':{'required':['b']}}", "{'c':1}", "{'a':1}"),
        (
            "\(JSONSchema.draft2020),'unevaluatedProperties':false,'anyOf':[true,"
                + "{'properties':{'a':true},'required':['b']},{'properties':{'c':true}}]",
            "{'c':1}", "{'a':1}"
        ),
        (
            "\(JSONSchema.draft2020),'properties':{'a':true},'allOf':[{'unevaluatedProperties':false}]",
            "{}", "{'a':1}"
        ),
    ]

    @Test(arguments: cases)
    func `a keyword tells values apart`(keywords: String, good: String, bad: String) throws {
        #expect(try JSONSchema("{\(keywords)}").separates(good, from: bad))
    }

    static let unchecked: [(String, String)] = [
        ("'not':{'pattern':'(a'}", "'b'"),
        ("'oneOf':[{'pattern':'(a'},{'pattern':'(b'}]", "'b'"),
        ("'if':{'pattern':'(a'},'then':false", "'b'"),
        ("'patternProperties':{'(a':false},'additionalProperties':false", "{'b':1}"),
        ("\(JSONSchema.draft2020),'contains':{'pattern':'(a'},'maxContains':1", "['a','b']"),
    ]

    @Test(arguments: unchecked)
    func `an unchecked pattern never refuses a value`(keywords: String, value: String) throws {
        #expect(try JSONSchema("{\(keywords)}").mismatch(of: value) == "")
    }

    @Test func `a circle of references ends`() throws {
        let mismatch = try JSONSchema("{'anyOf':[{'$ref':'#'}]}").mismatch(of: "1")
        #expect(mismatch.hasSuffix("a $ref may lead in a circle"))
    }

    @Test func `work that doubles at each level runs out of steps`() throws {
        let levels = JSONSchema.list(60) {
            "{'allOf':[{'$ref':'#/d/\($0 + 1)'},{'$ref':'#/d/\($0 + 1)'}]}"
        }
        let schema = try JSONSchema("{'$ref':'#/d/0','d':[\(levels),{'pattern':'b{200}|a'}]}")
        let mismatch = try schema.mismatch(of: "'\(String(repeating: "a", count: 98))'")
        #expect(mismatch == "the check against the schema takes more than 5006400 steps")
    }

    @Test func `a large value has more steps`() throws {
        let schema = try JSONSchema("{'pattern':'b{1000}|a'}")
        #expect(try schema.mismatch(of: "'\(String(repeating: "a", count: 500_000))'") == "")
    }

    @Test func `unique items of a large enum take steps in proportion to their number`() throws {
        let numbers = "[\(JSONSchema.list(10_000) { "\($0)" })]"
        let schema = try JSONSchema("{'uniqueItems':true,'items':{'enum':\(numbers)}}")
        #expect(try schema.mismatch(of: numbers) == "")
    }
}
