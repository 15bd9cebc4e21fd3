import Bytes
import Filtering
import Testing

struct MaskTests {
    @Test(arguments: [
        ("a.b", #"{"A":[{"\u0062":@,"c":1,"b":@}],"b":2}"#), ("a.b", #"{"a.b":@,"a.c":1}"#),
        ("*.b", #"{"x.y":{"b":@},"b":1}"#), ("a.*", #"{"a":{"x":@,"":@},"b":1}"#),
        ("a.b", #"{"a":{"shop.Card":{"b":@,"c":1}},"@unknown":@}"#),
        ("aB", #"{"a_b":@,"[p.ab]":@,"a":1}"#),
        ("a.b", #"{"a":{"@type":"t","value":{"b":@,"c":1}}}"#),
        ("a.b", #"{"a":{"type_url":"t","value":@},"c":{"a":{"b":1}}}"#),
    ])
    func `only the marked places are hidden`(path: String, marked: String) throws {
        let paths = try #require(
            MaskPaths([["value"] + path.split(separator: ".").map(String.init)], of: .value))
        let json = Array(marked.replacing(":@", with: ":[7]").utf8)
        var buffer = ByteBuffer()
        var shown: [UInt8] = []
        _ = Mask(paths).apply(to: unsafe json.span.bytes, isDecoded: true, into: &buffer)
        shown.add(buffer.bytes)
        #expect(String(decoding: shown, as: UTF8.self) == marked.replacing(":@", with: #":"***""#))
    }

    @Test(arguments: [
        "", "7", #""a""#, #"{"a":7"#, #"{} {"a":7}"#, String(repeating: "[", count: 9999),
    ])
    func `what has no fields is hidden whole`(text: String) {
        let bytes = Array(text.utf8)
        var buffer = ByteBuffer()
        let outcome = MaskPaths([["key", "a"]], of: .key).map(Mask.init)?.apply(
            to: unsafe bytes.span.bytes, isDecoded: false, into: &buffer)
        #expect(outcome == .hidden)
    }
}
