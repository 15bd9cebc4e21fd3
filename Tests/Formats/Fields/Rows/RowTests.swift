import Fields
import Testing

@Suite struct RowTests {
    private func changed(_ text: String, _ change: (inout Row) -> Void) -> String? {
        var row = Row(names: ["left over"])
        guard row.split(json: unsafe text.utf8Span.span.bytes) else { return nil }
        change(&row)
        return String(decoding: row.text, as: UTF8.self)
    }

    @Test(arguments: ["{}", " { } ", "{\n \"a\" : [1, 2] ,\"\\u0062\":null }\n"])
    func `an object is written as it was split`(text: String) {
        #expect(changed(text) { _ in } == text)
    }

    @Test(arguments: ["", "[]", #"{"a":1"#, #"{"a":1} 2"#, #"{"a"}"#])
    func `any other text is refused`(text: String) { #expect(changed(text) { _ in } == nil) }

    @Test func `of a repeated name the last is changed, and all are removed`() {
        let text = #"{"a":1, "b":2, "\u0061":3}"#
        #expect(changed(text) { $0["a"] = [0x34] } == #"{"a":1, "b":2, "\u0061":4}"#)
        #expect(changed(text) { $0["a"] = nil } == #"{"b":2}"#)
        #expect(changed(text) { $0["c\n"] = [0x34] } == #"{"a":1, "b":2, "\u0061":3,"c\n":4}"#)
    }
}
