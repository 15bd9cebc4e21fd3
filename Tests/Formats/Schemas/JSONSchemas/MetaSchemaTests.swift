import JSONSchemas
import Testing

@Suite struct MetaSchemaTests {
    @Test(arguments: ["draft-04", "draft-06", "draft-07", "draft/2019-09", "draft/2020-12"])
    func `a meta-schema needs no reference`(draft: String) throws {
        let schema = try JSONSchema("{'items':{'$ref':'http://json-schema.org/\(draft)/schema#'}}")
        #expect(try schema.separates("[{'not':{'type':'null'}}]", from: "[{'not':{'type':'nil'}}]"))
    }

    @Test(arguments: ["draft-07/schema#/definitions", "draft/2020-12/meta/validation#/$defs"])
    func `a pointer leads into it`(start: String) throws {
        let schema = try JSONSchema(
            "{'$ref':'https://json-schema.org/\(start)/nonNegativeInteger'}")
        #expect(try schema.separates("0", from: "-1"))
    }

    @Test func `a reference of the same name replaces it`() throws {
        let name = "http://json-schema.org/draft-07/schema"
        #expect(
            try JSONSchema("{'$ref':'\(name)'}", [name: "{'const':1}"]).separates("1", from: "{}"))
    }
}
