import JSONSchemas
import Testing

@Suite struct SchemaObjectTests {
    static let cases: [(String, String)] = [
        (" 5", "line 1, column 2: # must be a schema: an object, true or false"),
        ("{'title':1}", "line 1, column 10: #/title must be a string, not 1"),
        (
            "{'a':['\\',:[',{}],\n 'required':['ä', 2]}",
            "line 2, column 19: #/required/1 must be a string, not 2"
        ),
        (
            "{'properties':{'a/b':{'minimum':'1'}}}",
            #"#/properties/a~1b/minimum must be a number, not "1""#
        ),
        ("{'properties':[]}", "#/properties must be an object, not an array"),
        ("{'minLength':-1}", "#/minLength must be an integer of 0 or more, not -1"),
        ("{'uniqueItems':null}", "#/uniqueItems must be true or false, not null"),
        (
            "{'type':['null','int']}",
            #"#/type/1 must be object, array, string, number, integer, boolean or null, not "int""#
        ),
        ("{'enum':1}", "#/enum must be an array, not 1"),
        ("{'multipleOf':0}", "#/multipleOf must be a number above 0 of at most 37 digits, not 0"),
        ("{'anyOf':[]}", "#/anyOf must have at least one schema"),
        ("{'allOf':{}}", "#/allOf must be an array of schemas, not an object"),
        ("{'$ref':1}", "#/$ref must be a string, not 1"),
        ("{\n'a'}", "line 2, column 4: this is not JSON, or it nests deeper than 200 levels"),
    ]

    @Test(arguments: cases)
    func `a keyword of the wrong type is named with its place`(schema: String, end: String) {
        let refusal = JSONSchema.refusal(of: schema)
        #expect(refusal.hasSuffix(end))
    }
}
