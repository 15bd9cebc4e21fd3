import JSONSchemas
import Testing

@Suite struct JSONSchemaTests {
    @Test func `the canonical text is compact and keeps order and digits`() throws {
        let schema = try JSONSchema("{ 'title':'x', 'maximum': 1.10,\n 'title':'\\u00e4\\/' }")
        #expect(schema.canonicalText == #"{"title":"ä/","maximum":1.10}"#)
    }

    @Test func `the normalized text sorts members at every level, but no items`() throws {
        let schema = try JSONSchema("{'required':['b','a'],'allOf':[{'b':1,'a':2}]}")
        #expect(schema.normalizedText == #"{"allOf":[{"a":2,"b":1}],"required":["b","a"]}"#)
    }
}
