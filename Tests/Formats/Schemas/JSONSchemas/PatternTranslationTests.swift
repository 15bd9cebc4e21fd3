import Encoding
import JSONSchemas
import Testing

@Suite struct PatternTranslationTests {
    static let cases: [(String, String, String)] = [
        ("b+", "abc", "ac"), (#"^\u00e4\u{1F600}$"#, "ä😀", "ä"), (#"^\ud83d\ude00$"#, "😀", "a"),
        ("^.$", "😀", #"\r"#), (#"^\s[\S]$"#, #"\ufeffa"#, #" \u00a0"#),
        (#"^\cJ\0[\b]$"#, #"\n\u0000\b"#, "J0b"), ("^[^]$|[]", #"\n"#, "ab"),
        ("^(?<year>[[:]{2})$", "[:", "a:"), (#"^[\w-.]\/$"#, "-/", ",/"),
        (#"^\p{Letter}\p{Script=Greek}$"#, "äπ", "äa"), ("^a{,$", "a{,", "a"),
    ]

    @Test(arguments: cases)
    func `a pattern means what it does in ECMAScript`(pattern: String, good: String, bad: String)
        throws
    {
        #expect(try schema(pattern).separates("'\(good)'", from: "'\(bad)'"))
    }

    @Test(arguments: [
        "^(?=a", "(?=a)**", #"(a)\12"#, "(", #"\ud83d"#, "[a", "\\", #"\u+041"#,
        #"\u{-0}"#,
    ])
    func `a pattern that cannot be read accepts every string`(pattern: String) throws {
        #expect(try schema(pattern).mismatch(of: "'x'") == "")
    }

    private func schema(_ pattern: String) throws -> JSONSchema {
        try JSONSchema("{'pattern':\(JSON.string(pattern).text)}")
    }
}
