import Encoding
import SchemaCore
import Testing

@Suite struct JSONWriterStringsTests {
    /// Whether the writer does with the bytes what `JSON` does, and refuses them if they are not UTF-8.
    private func agrees(_ bytes: [UInt8]) -> Bool {
        let text = try? written { try $0.write(utf8: unsafe bytes.span.bytes) }
        let expected = String(validating: bytes, as: UTF8.self).map { JSON.string($0).text }
        return text.map { Array($0.utf8) } == expected.map { Array($0.utf8) }
    }

    @Test func `each byte is escaped or refused, wherever it stands`() {
        let places = [(0, 0), (2, 0), (0, 3), (6, 0), (0, 7), (7, 1), (8, 9), (16, 0)]
        var texts: [[UInt8]] = []
        for (before, behind) in places {
            var text = [UInt8](repeating: 0x20, count: before + 1 + behind)
            for byte in 0...UInt8.max {
                text[before] = byte
                texts.append(text)
            }
        }
        #expect(texts.filter { !agrees($0) } == [])
    }

    @Test func `only well-formed UTF-8 passes, and its controls are escaped`() {
        let firsts: [UInt8] = [
            0xc0, 0xc1, 0xc2, 0xdf, 0xe0, 0xe2, 0xed, 0xef, 0xf0, 0xf4, 0xf5, 0xf8,
        ]
        let seconds: [UInt8] = [0x41, 0x80, 0x81, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0]
        let rests: [[UInt8]] = [
            [], [0xa8], [0x41], [0xa6, 0x41], [0x80, 0x80], [0xbf, 0xbf, 0x22],
        ]
        var texts: [[UInt8]] = []
        for first in firsts {
            for second in seconds { texts += rests.map { [first, second] + $0 } }
        }
        #expect(texts.filter { !agrees($0) } == [])
    }

    @Test func `bytes of any count become Base64`() {
        let all = (0..<768).map { UInt8(truncatingIfNeeded: $0 * 37) }
        let wrong = (Array(0...30) + [768]).filter { count in
            let bytes = Array(all.prefix(count))
            return written { $0.write(base64: unsafe bytes.span.bytes) }
                != "\"\(Base64.text(bytes))\""
        }
        #expect(wrong == [])
    }
}
