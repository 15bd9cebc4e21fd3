import Encoding
import Testing

struct JSONReadingTests {
    @Test(arguments: [
        #"{"a":[1,-2,3.5],"b":{"c":null},"d":true,"e":false}"#, #""""#, "[]", "{}", "0",
        #""tab\t quote\" backslash\\ line\n \u001b""#, #"["käse","😀"]"#,
    ])
    func `what is written is read`(text: String) {
        #expect(JSON(reading: Array(text.utf8))?.text == text)
    }

    @Test func `blanks and escapes have many forms`() {
        let text = " { \"a\" : [ 1 , \"\\u00e4\\/\\ud83d\\ude00\\b\" ] } \r\n"
        let json = JSON(reading: Array(text.utf8))
        #expect(json?["a"]?.items?.last?.string == "ä/😀\u{8}")
        #expect(json?["a"]?.items?.first?.integer == 1)
        #expect(json?["b"] == nil)
    }

    @Test(arguments: [
        "", "{", "[1,]", "{\"a\"}", "{a:1}", "tru", "1 2", "\"a", "\"\\x\"", "\"\\ud83d\"", "+1",
        "'a'",
        "\"a\nb\"", "nan", String(repeating: "[", count: 100_000),
    ])
    func `anything else is nil`(text: String) {
        #expect(JSON(reading: Array(text.utf8)) == nil)
    }

    @Test(arguments: [
        ("", 1, 1), ("[1,]", 1, 4), ("{\n \"ä\": 1\n \"b\": 2}", 3, 2), ("[\"ä\"] x", 1, 7),
    ])
    func `a flaw has its line and column`(text: String, line: Int, column: Int) {
        let flaw = #expect(throws: JSON.Flaw.self) { try JSON.read(Array(text.utf8)) }
        #expect(flaw?.line == line && flaw?.column == column)
    }
}
