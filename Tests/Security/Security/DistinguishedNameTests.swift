import Security
import Testing

@Suite struct DistinguishedNameTests {
    /// An element of DER with less than 128 bytes.
    private func der(_ tag: UInt8, _ content: [UInt8]...) -> [UInt8] {
        let content = Array(content.joined())
        return [tag, UInt8(content.count)] + content
    }

    private func part(_ key: [UInt8], _ value: String, tag: UInt8 = 12) -> [UInt8] {
        der(0x30, der(6, key), der(tag, Array(value.utf8)))
    }

    private let common: [UInt8] = [0x55, 4, 3]
    private let unit: [UInt8] = [0x55, 4, 11]
    private let email: [UInt8] = [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 9, 1]

    @Test func `the most specific part comes first`() {
        let name = der(0x30, der(0x31, part(unit, "Users")), der(0x31, part(common, "alice")))
        #expect(DistinguishedName(der: name)?.description == "CN=alice,OU=Users")
    }

    @Test func `parts of one set are joined by a plus sign`() {
        let name = der(0x30, der(0x31, part(unit, "Users"), part(common, "alice")))
        #expect(DistinguishedName(der: name)?.description == "OU=Users+CN=alice")
    }

    @Test(arguments: [
        ("a,b", "a\\,b"), (" a b ", "\\ a b\\ "), ("#a", "\\#a"), ("a\\", "a\\\\"), ("ä", "ä"),
        ("a=\"b\"", "a\\=\\\"b\\\""), ("", ""),
    ])
    func `special characters are escaped as in Java`(value: String, escaped: String) {
        let name = der(0x30, der(0x31, part(common, value)))
        #expect(DistinguishedName(der: name)?.description == "CN=\(escaped)")
    }

    @Test func `a key without a short name is written in numbers`() {
        let name = der(0x30, der(0x31, part(email, "a@b", tag: 22)))
        #expect(
            DistinguishedName(der: name)?.description == "1.2.840.113549.1.9.1=#1603614062")
    }

    @Test func `malformed names are refused, wherever they are cut`() {
        let name = der(0x30, der(0x31, part(unit, "Users")), der(0x31, part(common, "alice")))
        for count in 0..<name.count {
            #expect(DistinguishedName(der: Array(name.prefix(count))) == nil)
        }
        #expect(DistinguishedName(der: name + [0]) == nil)
        #expect(DistinguishedName(der: [0x30, 0x84, 255, 255, 255, 255]) == nil)
    }
}
