import RecordText
import Testing

@testable import Filtering

struct LiteralPrefilterTests {
    @Test(arguments: ["x", "abc", "12345678", "customer-12", "a-text-longer-than-a-block"])
    func `a clue is found at every place, and only whole`(literal: String) {
        let prefilter = LiteralPrefilter(Array(literal.uppercased().utf8))
        for (middle, isFound) in [(literal, true), (String(literal.dropLast()), false)] {
            for before in 0..<36 {
                for after in [0, 1, 17] {
                    let text = Array(padded(middle, before, after).utf8)
                    let occurs = unsafe prefilter.occurs(in: text.span.bytes)
                    #expect(occurs == isFound)
                }
            }
        }
    }

    @Test(arguments: [
        ("value matches 'ab?'", "", "a"), ("value matches 'ab{0}c'", "", "ac"),
        ("value matches 'abc|d'", "", "d"), ("value matches 'aü*'", "", "a"),
        ("value matches '(?i)kk'", "", "\u{212a}K"), (#"value like '%a\bc_d%'"#, "", "abc-d"),
        ("", "kilo", "\u{212a}ILO"), ("", "ask", "a\u{17f}k"), ("", "abc", #"a\u0062c"#),
        ("", "grün", "GRÜN"),
    ])
    func `a clue rules out no match`(condition: String, search: String, text: String) throws {
        let filter = try Filter(condition, search: search) { _ in nil }
        for before in [0, 15, 40] {
            let passes = try withRecord(padded(text, before, 0).utf8, filter: filter) {
                try $0.passes($1, at: $2, in: 0)
            }
            #expect(passes == true)
        }
    }

    private func padded(_ text: String, _ before: Int, _ after: Int) -> String {
        String(repeating: ".", count: before) + text + String(repeating: ".", count: after)
    }
}
