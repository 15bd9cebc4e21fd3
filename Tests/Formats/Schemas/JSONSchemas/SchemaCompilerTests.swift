import JSONSchemas
import Testing

@Suite struct SchemaCompilerTests {
    static let sources: [String: String] = [
        "one.json": "{'$id':'urn:one','const':1,'definitions':{'a':{'$id':'#a','const':1}}}",
        "http://a.example/b/up.json": "{'$ref':'../../one.json'}",
        "http://a.example/one.json": "{'const':1}",
    ]

    @Test(arguments: [
        "'$ref':'one.json'", "'$ref':'./one.json#/definitions/a'", "'$ref':'one.json#a'",
        "'$ref':'urn:one#a'", "'$id':'http://c.example/d','allOf':[{'$ref':'one.json'}]",
        "'$id':'http://a.example/b/c/d','allOf':[{'$ref':'../up.json'}]",
        "'$ref':'#/x/a~1b%25~0/1','x':{'a/b%~':[0,{'const':1}]}",
        "\(JSONSchema.draft2020),'$ref':'#n','$defs':{'a':{'$anchor':'n','const':1}}",
    ])
    func `a reference finds its schema by name, identifier, pointer or anchor`(keywords: String)
        throws
    {
        #expect(try JSONSchema("{\(keywords)}", Self.sources).separates("1", from: "2"))
    }

    static let anchors: [(String, String)] = [
        ("\(JSONSchema.draft2019),'$recursiveAnchor':true", "'$recursiveRef':'#'"),
        ("\(JSONSchema.draft2020),'$dynamicAnchor':'n'", "'$dynamicRef':'#n'"),
    ]

    @Test(arguments: anchors)
    func `a dynamic reference finds the outermost anchor`(anchor: String, reference: String) throws
    {
        let tree = "{\(anchor),'items':{\(reference)}}"
        let schema = try JSONSchema("{\(anchor),'$ref':'tree','maxItems':1}", ["tree": tree])
        #expect(try schema.separates("[[1]]", from: "[[1,2]]"))
    }

    static let refusals: [(String, String, String)] = [
        ("other.json", "{}", #"#/$ref names "other.json", which is not among the references"#),
        ("a#/b", "{}", ##"#/$ref names "a#/b", which does not exist"##),
        ("a", "{'not':1}", "a#/not must be a schema: an object, true or false"),
        ("a", "{", #"in the reference "a": line 1, column 2"#),
    ]

    @Test(arguments: refusals)
    func `a reference that fails is named`(uri: String, source: String, part: String) {
        let refusal = JSONSchema.refusal(of: "{'$ref':'\(uri)'}", ["a": source])
        #expect(refusal.contains(part))
    }

    @Test func `subschemas, identifiers and values are limited`() {
        let nested = (1...150).reduce("'\(String(repeating: "a", count: 300_000))'") {
            inner, level in
            "{'not':{'$ref':'#\(String(repeating: "/const", count: 151 - level))'},'const':\(inner)}"
        }
        let cases: [(String, String)] = [
            ("{'allOf':[\(JSONSchema.list(200_000) { _ in "{}" })]}", "200000 subschemas"),
            (
                "{'allOf':[\(JSONSchema.list(10_000) { "{'$id':'\($0)'}" })]}",
                "10000 schemas with a URI"
            ),
            ("{'$id':'\(String(repeating: "a", count: 2_049))'}", "2048 bytes"),
            (nested, "33554432 bytes of values"),
        ]
        for (schema, end) in cases {
            let refusal = JSONSchema.refusal(of: schema)
            #expect(refusal.hasSuffix(end))
        }
    }
}
