import JSONSchemas
import Testing

@Suite struct KeywordTests {
    static let cases: [(String, String, String)] = [
        ("'maximum':9007199254740992", "9007199254740992", "9007199254740993"),
        ("'maximum':18446744073709551615", "1.8446744073709551615e19", "18446744073709551616"),
        ("'exclusiveMinimum':0", "1e-999999999", "-0"),
        ("'minimum':-1.5", "-1.50", "-1.500000000000000000001"),
        ("'maximum':1e999999999", "9e999999998", "1e99999999999999999999999"),
        ("'multipleOf':0.01", "19.99", "19.991"),
        ("'multipleOf':1024", "1e999999999", "1e9"),
        ("'multipleOf':3", "3e999999999", "1e999999999"),
        ("'type':'integer'", "1.5e1", "1.55e1"),
        ("'const':100", "1.0e2", "-100"),
        ("'maxLength':1.0", "'a'", "'ab'"),
        ("'minItems':1e999999999", "1", "[1]"),
    ]

    @Test(arguments: cases)
    func `numbers compare without rounding`(keyword: String, good: String, bad: String) throws {
        #expect(try JSONSchema("{\(keyword)}").separates(good, from: bad))
    }
}
