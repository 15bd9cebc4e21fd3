import Encoding
import Filtering
import RecordText
import Testing

struct FieldListTests {
    @Test(arguments: [
        ("a , partition, a, key", #"{"a":[1.10,"x y"],"partition":3,"key":null}"#, false),
        ("a[*], b[*]", #"{"a[*]":[1.10,"x y"],"b[*]":[]}"#, false),
        ("b", #"{"b":"\"üüüüü"}"#, true),
    ])
    func `fields keep their digits, and are cut between characters`(
        list: String, expected: String, isCut: Bool
    ) throws {
        let fields = try FieldList(list)
        var style = RecordWriter.Style()
        style.previewBytes = 12
        let text = try withRecord(#"{"a": [1.10, "x y"], "b": "üüüüüüü"}"#.utf8, fields: fields) {
            try RecordWriter($0, style).text(of: $1, at: $2, in: 3)
        }
        let shown = try JSON.read(text ?? [], numbers: .exact)
        #expect(shown["fields"]?.text == expected)
        #expect((shown["truncated"] != nil) == isCut)
    }
}
