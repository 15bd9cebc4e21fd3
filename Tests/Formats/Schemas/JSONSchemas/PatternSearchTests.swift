import Encoding
import JSONSchemas
import Testing

@Suite struct PatternSearchTests {
    private static let long = String(repeating: "a", count: 1_001)
    private static let cases: [(String, String, String)] = [
        (#"^(?=.*\d)(?=.*[A-Z]).{4,}$"#, "ab1C", "ab1c"), (#"^(?!\s*$).+"#, " ä", "  "),
        ("^((?!--).)*?$", "a-b-", "a--b"), ("(?<!x|yz)a", "za", "yza"),
        (#"(?<=\x41+)b\b"#, "AAb c", "Abc"), (#"^(a+)-\1$"#, "aa-aa", "aa-a"),
        (#"^(?!.*(?<twice>.)\k<twice>)"#, "aba", "abb"), ("^a{1001}$", long, long + "a"),
        ("^(?=a)(a*)*b{,$", "aab{,", String(long.prefix(60))),
    ]

    @Test(arguments: cases)
    func `what RE2 lacks means what it does in ECMAScript`(
        pattern: String, good: String, bad: String
    ) throws {
        let schema = try JSONSchema("{'pattern':\(JSON.string(pattern).text)}")
        #expect(try schema.mismatch(of: "'\(good)'") == "")
        #expect(try schema.mismatch(of: "'\(bad)'").contains("match"))
    }

    @Test func `a search that does not end is an error`() throws {
        let schema = try JSONSchema(#"{'pattern':'()()()\\1\\2\\3(?:){999999999}'}"#)
        #expect(try schema.mismatch(of: "'a'").contains("steps"))
    }
}
