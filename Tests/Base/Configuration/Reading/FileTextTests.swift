import Configuration
import Testing

struct FileTextTests {
    private static let text = "# Grüße\nbroker.rack=naïve\n"

    @Test(arguments: [
        Array(text.utf8),
        [0xEF, 0xBB, 0xBF] + Array(text.utf8),
        [0xFF, 0xFE] + littleEndian,
        littleEndian,
        [0xFE, 0xFF] + bigEndian,
        bigEndian,
        text.unicodeScalars.map { UInt8($0.value) },
        Array("# Grüße\n".utf8) + "broker.rack=naïve\n".unicodeScalars.map { UInt8($0.value) },
    ])
    func `a text is the same in every encoding that editors use`(bytes: [UInt8]) throws {
        #expect(try FileText.decode(bytes) == Self.text)
    }

    @Test func `short files are no trouble, and half a character is an error`() throws {
        #expect(try FileText.decode([]) == "")
        #expect(try FileText.decode([0x61]) == "a")
        #expect(throws: (any Error).self) { try FileText.decode([0x61, 0x00, 0x62]) }
    }

    private static let littleEndian = text.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    private static let bigEndian = text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xFF)] }
}
