import ClusterGroups
import Testing

@testable import ClusterMetadata

@Suite struct RegularExpressionTests {
    private func verdict(on pattern: String, _ text: String) -> Bool? {
        guard let expression = RegularExpression(pattern) else { return nil }
        return expression.matches(text)
    }

    /// The verdicts are those of RE2/J 1.8, which Apache Kafka 4.2 uses.
    @Test(arguments: [
        ("orders", "orders", true), ("orders", "orders-2", false), ("a|ab", "ab", true),
        (#"(?<region>eu|us)-.*"#, "eu-orders", true), (#"(?P<region>eu|us)-.*"#, "eu-orders", true),
        (#"\pL{1,249}"#, "orders", true), (#"\pL{1,249}"#, "orders1", false),
        (#"[\pL\pN._-]{1,249}"#, "a.b-c_9", true), (#"(?i)\PN{1000}|x"#, "X", true),
        (#"\x{1F600}|\pL{1000}|é*b"#, "b", true), (#"\é?a"#, "a", true),
        (#"[(?<x>]+"#, "(?<x>", true), (#"[]a]+"#, "]a", true), (#"[^]a]+"#, "b", true),
        (#"[[:alpha:](?<]+"#, "a(?<", true), (#"[[:^xdigit:](?<]+"#, "z(?<", true),
        (#"\Q(?<x>\E"#, "(?<x>", true),
        (#"\((?<n>b)\)"#, "(b)", true), ("(?i)ORDERS", "orders", true), ("", "", true),
        ("__consumer_.*", "__consumer_offsets", true),
    ])
    func `a pattern matches what it matches in Kafka`(
        pattern: String, text: String, matches: Bool
    ) {
        #expect(verdict(on: pattern, text) == matches)
    }

    @Test(arguments: [
        "[", "(", "a(?=b)", "(?<!a)b", #"(a)\1"#, #"\C"#, "(?<é>a)", "(?<>a)", "(?<n",
        "(?<n>a)(?<n>b)",
        "a**", "a{1001}", #"\p{Nonsense}"#, #"\pL{1,249}("#,
    ])
    func `what is refused in Kafka is refused`(pattern: String) {
        #expect(verdict(on: pattern, "a") == nil)
    }

    @Test func `a pattern may have a hundred Unicode classes`() {
        #expect(verdict(on: String(repeating: #"\p{Greek}?"#, count: 100), "") == true)
        #expect(verdict(on: String(repeating: #"[\P{Greek}]?"#, count: 101), "") == nil)
    }

    @Test func `text outside ASCII is matched as well`() {
        #expect(verdict(on: #"\pL+"#, "заказы") == true)
        #expect(verdict(on: #"\pL{1,249}"#, "Größe") == true)
        #expect(verdict(on: "é{2}", "éé") == true)
    }
}
