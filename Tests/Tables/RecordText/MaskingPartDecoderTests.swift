import Bytes
import Filtering
import RecordText
import Testing

struct MaskingPartDecoderTests {
    private static func record(_ member: [UInt8]) -> [UInt8] {
        Array(#"{"a":1,"b":"#.utf8) + member + [0x7d]
    }

    private static func nested(_ levels: Int) -> [UInt8] {
        record(
            [UInt8](repeating: 0x5b, count: levels - 1)
                + [UInt8](repeating: 0x5d, count: levels - 1))
    }

    @Test(arguments: [
        ([0xef, 0xbb, 0xbf] + record([0x32]), true), (nested(128), true), (nested(129), false),
        (record([0x22, 0xfc, 0x22]), false), (record(Array(#""\ud800""#.utf8)), false),
    ])
    func `filters and masks find fields in the same records`(bytes: [UInt8], isJSON: Bool) throws {
        let filter = try Filter("a = 1") { _ in nil }
        let passes = try withRecord(bytes, filter: filter) { try $0.passes($1, at: $2, in: 0) }
        #expect(passes == isJSON)
        var buffer = ByteBuffer()
        let mask = Mask(try #require(MaskPaths([["value", "a"]], of: .value)))
        let outcome = unsafe mask.apply(to: bytes.span.bytes, isDecoded: false, into: &buffer)
        #expect(outcome == (isJSON ? .changed : .hidden))
    }
}
