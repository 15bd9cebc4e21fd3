import JSONSchemas
import Testing

@Suite struct MismatchTests {
    static let pets: String =
        "'oneOf':[{'type':'null'},{'properties':{'age':{'maximum':1},'kind':{'const':'cat'}}},"
        + "{'properties':{'kind':{'const':'dog'}},'required':['name']}]"

    static let cases: [(String, String, String)] = [
        (
            "'properties':{'a':{'items':{'properties':{'b':{'type':['string','null']}}}}}",
            "{'a':[{},{'b':1.50}]}", "field a[1].b: expected a string or null, found 1.50"
        ),
        ("'required':['a']", "{}", "field a: it is required but missing"),
        ("'dependencies':{'a':['b']}", "{'a':1}", "field b: it is missing, and 'a' requires it"),
        (
            "'additionalProperties':false", #"{'\u001b':1}"#,
            #"field \u001b: the schema allows no value here"#
        ),
        ("'enum':['a',1]", "'b'", "expected one of 'a', 1, found 'b'"),
        ("'exclusiveMaximum':1.0", "1", "expected less than 1.0, found 1"),
        ("'minItems':1", "[]", "expected at least 1 item, found 0"),
        ("'uniqueItems':true", "[1,2,1]", "the items must be unique, but 0 and 2 are equal"),
        (
            "'contains':false", "[1]",
            "expected at least 1 item of the kind that 'contains' describes, found 0"
        ),
        (
            "'propertyNames':{'pattern':'^a'}", "{'b':1}",
            "field b: the name does not fit: expected a string that matches '^a', found 'b'"
        ),
        ("'not':{}", "[]", "the schema rules out an array with 'not'"),
        ("'oneOf':[{},false,{}]", "1", "only one branch of oneOf may fit, but 0 and 2 do"),
        ("'anyOf':[{'type':'null'},{'type':'string'}]", "1", "expected a string or null, found 1"),
        (
            pets, "{'age':3,'kind':'dog'}",
            "field name: it is required but missing (no branch of oneOf fits; this is the nearest)"
        ),
    ]

    @Test(arguments: cases)
    func `an error names the field and the reason`(keywords: String, value: String, error: String)
        throws
    {
        #expect(try JSONSchema("{\(keywords)}").mismatch(of: value) == JSONSchema.quoted(error))
    }
}
