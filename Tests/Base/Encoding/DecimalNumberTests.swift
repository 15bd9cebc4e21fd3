import Encoding
import Testing

struct DecimalNumberTests {
    private static let long = String(repeating: "1234567890", count: 4)
    /// The spellings in each group are equal, and the groups ascend.
    private static let ladder: [[String]] = [
        ["-1e400"], ["-\(long)2"], ["-\(long)1", "-\(long)1.00"], ["-10.25"], ["-9.5", "-9.50"],
        ["0", "-0", "0.00", "0e99"], ["1e-400"], ["0.05", "5e-2"], ["7", "007", "0.7E+1"], ["9.50"],
        ["10.25"], ["9007199254740992"], ["9007199254740993"],
        ["1e38", "1" + String(repeating: "0", count: 38)], [long, "\(long).0"], ["\(long).01"],
    ]

    @Test func `numbers compare by value, and equal ones share their identity`() throws {
        let numbers = try Self.ladder.enumerated().flatMap { rank, texts in
            try texts.map { (rank, try #require(DecimalNumber($0))) }
        }
        for (rank, left) in numbers {
            #expect(numbers.map { left.order(to: $0.1) } == numbers.map { (rank - $0.0).signum() })
            #expect(numbers.map { left.identity == $0.1.identity } == numbers.map { rank == $0.0 })
        }
    }

    @Test(arguments: Self.ladder.joined().map { $0 })
    func `its double is the nearest`(text: String) {
        #expect(DecimalNumber(text)?.double == Double(text))
    }

    @Test(arguments: [
        ("-0.0", ""), ("120", "3+12"), ("-0.050", "-1-5"), ("10.25e3", "5+1025"),
        ("\(long)00", "42+\(long.dropLast())"), ("1e99999999999999999999", "288230376151711745+1"),
    ])
    func `the identity has the bytes that indexes store`(text: String, stored: String) {
        #expect(DecimalNumber(text)?.identity == Array(stored.utf8))
    }

    @Test(arguments: ["", "-", "+1", ".5", "5.", "1e", "1e+", "1 ", "0x10", "1.2.3"])
    func `other texts are no numbers`(text: String) { #expect(DecimalNumber(text) == nil) }

    @Test(arguments: [
        ("0.1", "0.20", "0.30"), ("-1.5", "1.5", "0.0"), ("5", "-5.001", "-0.001"),
        (String(repeating: "9", count: 38), "1", nil), ("1e37", "0.1", nil),
    ])
    func `a sum is exact, or there is none`(left: String, right: String, sum: String?) throws {
        let added = try #require(DecimalNumber(right))
        #expect(try #require(DecimalNumber(left)).adding(added)?.description == sum)
    }
}
