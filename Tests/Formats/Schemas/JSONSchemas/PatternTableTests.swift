import JSONSchemas
import Testing

@Suite struct PatternTableTests {
    private func refusal(_ count: Int, _ pattern: (Int) -> String) -> String {
        JSONSchema.refusal(
            of: "{'allOf':[\(JSONSchema.list(count) { "{'pattern':'\(pattern($0))'}" })]}")
    }

    @Test func `the number, the length and the size of patterns are limited`() {
        #expect(refusal(1_001) { "\($0)" }.hasSuffix("1000 different patterns"))
        #expect(refusal(1) { _ in String(repeating: "a", count: 16_385) }.hasSuffix("16384 bytes"))
        #expect(refusal(30) { "(abcdefg\($0)){1000}" }.hasSuffix("repetitions written out"))
        #expect(refusal(21) { "[äöüßéèêáàâ]{1000}\($0)" }.hasSuffix("repetitions written out"))
    }

    @Test func `a pattern counts once however often it is used`() {
        #expect(refusal(2_000) { _ in "a{1000}" } == "")
    }
}
