import SchemaFormats
import Testing

struct SchemaIdentifierTests {
    @Test(arguments: [
        ("00010203-0405-0607-0809-0a0b0c0d0eff", true), ("000102030405060708090A0B0C0D0EFF", true),
        ("+0010203-0405-0607-0809-0a0b0c0d0eff", false), ("0001", false),
        ("g0010203-0405-0607-0809-0a0b0c0d0eff", false),
    ])
    func `a GUID has 32 hexadecimal digits`(text: String, isValid: Bool) {
        let expected = isValid ? "00010203-0405-0607-0809-0a0b0c0d0eff" : nil
        #expect(SchemaIdentifier(guid: text)?.text == expected)
    }
}
