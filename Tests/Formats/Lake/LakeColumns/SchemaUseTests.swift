import LakeColumns
import SchemaFormats
import Testing

struct SchemaUseTests {
    @Test(arguments: [nil, SchemaIdentifier.id(7), .guid(7), .guid(.max)])
    func `a use goes through JSON`(identifier: SchemaIdentifier?) {
        let use = SchemaUse(.key, identifier, message: [1, 0])
        #expect(SchemaUse(use.json) == use)
    }
}
