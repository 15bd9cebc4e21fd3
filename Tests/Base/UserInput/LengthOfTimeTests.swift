@testable import UserInput
import Testing

struct LengthOfTimeTests {
    @Test(arguments: [
        ("90m", 5_400_000), ("1h", 3_600_000), ("2d", 172_800_000), ("1h30m", 5_400_000),
        ("1h 30min", 5_400_000), ("2 days", 172_800_000), ("1.5h", 5_400_000), ("500ms", 500),
        ("1W", 604_800_000), ("2D", 172_800_000), ("PT90M", 5_400_000), ("P1DT12H", 129_600_000),
        ("PT0.5S", 500), ("P2W", 1_209_600_000), ("pt1h", 3_600_000), ("P1D", 86_400_000),
        ("1,5h", 5_400_000), ("1 day, 12 hours", 129_600_000),
    ])
    func `a length of time is read`(text: String, milliseconds: Int64) throws {
        #expect(try LengthOfTime(text).milliseconds == milliseconds)
    }

    @Test(arguments: [
        "", "P", "PT", "PT5", "PT-5M", "PTM", "P5H", "PT5D", "PT1M1H", "P1M", "90", "1M", "m",
        "1h1h",
        "30m1h", "-1h", "1 fortnight", "1.2.3h",
    ])
    func `anything else is an error`(text: String) {
        #expect(throws: InputError.self) { try LengthOfTime(text) }
    }

    @Test func `where seconds have always been given, a bare number counts them`() throws {
        #expect(try LengthOfTime.inSeconds("90").milliseconds == 90_000)
        #expect(try LengthOfTime.inSeconds("2m").milliseconds == 120_000)
        #expect(throws: InputError.self) { try LengthOfTime.inSeconds("-1") }
    }

    @Test(arguments: [(0, "0s"), (59, "59s"), (61, "1m 01s"), (7_500, "2h 05m")])
    func `a length of time is printed`(seconds: Int64, text: String) {
        #expect(LengthOfTime(seconds: seconds).words == text)
    }
}
