import JSONSchemas
import Testing

@Suite struct JSONSchemaDraftTests {
    static let cases: [(String, String, String)] = [
        ("\(JSONSchema.draft4),'type':'integer','const':2", "-18446744073709551616", "1.0"),
        ("\(JSONSchema.draft4),'maximum':1,'exclusiveMaximum':true", "0", "1"),
        ("'items':[true],'additionalItems':false,'prefixItems':[false]", "[1]", "[1,2]"),
        ("'$ref':'#/$defs/a','minimum':5,'$defs':{'a':{'minimum':1}}", "1", "0"),
        ("\(JSONSchema.draft2019),'$ref':'#/$defs/a','minimum':5,'$defs':{'a':true}", "5", "1"),
        ("\(JSONSchema.draft2019),'contains':true,'unevaluatedItems':{'const':1}", "[1]", "[2]"),
        ("\(JSONSchema.draft2020),'contains':{'const':2},'unevaluatedItems':false", "[2]", "[2,1]"),
        ("\(JSONSchema.draft2020),'prefixItems':[true],'items':false", "[1]", "[1,2]"),
        ("'$schema':'urn:other','dependencies':{'a':['b']}", "{'a':1,'b':1}", "{'a':1}"),
    ]

    @Test(arguments: cases)
    func `keywords mean what their draft says`(keywords: String, good: String, bad: String) throws {
        #expect(try JSONSchema("{\(keywords)}").separates(good, from: bad))
    }
}
