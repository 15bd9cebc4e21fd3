import Configuration
import RecordText
import Testing
import UserInput

struct KeyFormatBytesTests {
    @Test(arguments: [
        (KeyFormat.int, "2147483648"), (.long, "1.0"), (.long, ""), (.hex, "abc"), (.hex, "+1"),
        (.hex, "１２"),
        (.uuid, "123e4567e89b12d3a456426614174000"),
        (.binaryUUID, "123e4567-e89b-12d3-a456-42661417400g"),
    ])
    func `a key that does not fit its format is refused`(format: KeyFormat, text: String) {
        #expect(throws: InputError.self) { try format.bytes(of: text) }
    }

    @Test func `a UUID is sought as Java's text and as 16 bytes`() throws {
        let text = "00010203-0405-0607-0809-0A0B0C0D0E0F"
        #expect(
            try KeyFormat.uuid.spellings(of: text) == [
                Array(text.lowercased().utf8), Array(0..<16),
            ])
    }
}
