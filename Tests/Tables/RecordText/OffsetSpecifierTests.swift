import Testing
import UserInput

@testable import RecordText

struct OffsetSpecifierTests {
    @Test(arguments: [
        ("beginning", OffsetSpecifier.beginning), ("earliest", .beginning), ("end", .end),
        ("latest", .end),
        ("12", .offset(12)), ("-3", .beforeEnd(3)), ("-9223372036854775808", .beforeEnd(.max)),
        ("@17", .time(PointInTime(milliseconds: 17))),
        ("1970-01-01T00:00:01Z", .time(PointInTime(milliseconds: 1000))),
        ("1970-01-02", .time(PointInTime(milliseconds: 86_400_000))),
    ])
    func `a place is read`(text: String, place: OffsetSpecifier) throws {
        #expect(try OffsetSpecifier(text) == place)
    }

    @Test(arguments: ["", "@x", "@-1", "1.5", "tomorrow", "2026-02-30"])
    func `anything else is an error`(text: String) {
        #expect(throws: InputError.self) { try OffsetSpecifier(text) }
    }
}
