import Syscalls
import Testing

struct TextDecoderTests {
    /// Gives the decoder one byte at a time.
    private func decode(_ bytes: [UInt8], as encoding: String) throws -> String {
        let decoder = TextDecoder(encoding: encoding)
        let text = try bytes.flatMap { try decoder.decode([$0], isAtEnd: false) }
        return String(decoding: try text + decoder.decode([], isAtEnd: true), as: UTF8.self)
    }

    @Test(
        arguments: [
            ([0x93, 0x8c, 0x8b, 0x9e], "shift_jis", "東京"), ([0x61, 0xe0], "windows-1255", "aא"),
            ([0xef, 0xbb, 0xbf, 0xc3, 0xa4], "CP1252", "ä"),
            ([0xff, 0xfe, 0x3d, 0xd8, 0x00, 0xde], "CP1252", "😀"),
            ([0xff, 0xfe, 0, 0, 0xe4, 0, 0, 0], "UTF-8", "ä"), ([0xfe], "CP1252", "þ"),
        ] as [([UInt8], String, String)])
    func `pieces may end anywhere, and a mark overrules the given encoding`(
        bytes: [UInt8], encoding: String, text: String
    ) throws {
        #expect(try decode(bytes, as: encoding) == text)
    }

    @Test func `a text may grow to three times its size`() throws {
        let bytes = [UInt8](repeating: 0x80, count: 1000)
        let text = try TextDecoder(encoding: "CP1252").decode(bytes, isAtEnd: true)
        #expect(text == Array(String(repeating: "€", count: 1000).utf8))
    }

    @Test(
        arguments: [
            ([0x0a, 0x81, 0x0a], "CP1252", "line 2 is not valid CP1252"),
            ([0x93], "SJIS", "line 1 is not valid SJIS"),
            ([0x61], "klingon", "this system cannot decode klingon"),
        ] as [([UInt8], String, String)])
    func `an error names its line, or the unknown encoding`(
        bytes: [UInt8], encoding: String, words: String
    ) {
        let problem = #expect(throws: TextDecoder.Problem.self) { try decode(bytes, as: encoding) }
        #expect(problem?.description.hasPrefix(words) == true)
    }
}
