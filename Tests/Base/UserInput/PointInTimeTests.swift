@testable import UserInput
import Syscalls
import Testing

struct PointInTimeTests {
    /// 2026-12-01T12:00:00Z.
    private let noon = Timestamp(rawValue: 1_796_126_400_000)

    private func read(_ text: String) throws -> Int64 {
        try PointInTime(text, now: noon).milliseconds
    }

    @Test(arguments: [
        "2026-12-01T10:00:00Z", "2026-12-01T10:00", "2026-12-01T10", "2026-12-01 10:00:00",
        "2026-12-01T10:00:00.000", "2026-12-01 10:00:00,000", "2026-12-01T11:00+01:00",
        "2026-12-01T11:00+0100", "2026-12-01T11+01", "2026-12-01T15:30:00.000+05:30",
        "2026-12-01T04:30 -05:30", "2026-12-01 10:00 UTC", "1796119200", "@1796119200",
        "1796119200000", "1796119200000000", "1796119200000000000", "-2h", "2h", "-PT2H",
        "2 hours ago", "now-2h", " 2026-12-01 10:00 ", "2026-12-01T11:00 Europe/Berlin",
        "2026-12-01 15:30 Asia/Kolkata", "2026-12-01 05:00:00 America/New_York",
        "2026-12-01 07:00 Etc/GMT+3",
    ])
    func `one instant is written in many ways`(text: String) throws {
        #expect(try read(text) == 1_796_119_200_000)
    }

    @Test func `a date alone is its first moment in UTC`() throws {
        #expect(try read("2026-12-01") == 1_796_083_200_000)
        #expect(try read("2028-02-29") == 1_835_395_200_000)
        #expect(try read("now") == noon.rawValue)
    }

    @Test func `a day can be a word, or eight digits`() throws {
        #expect(try read("today") == 1_796_083_200_000)
        #expect(try read("yesterday") == 1_795_996_800_000)
        #expect(try read("20261201") == 1_796_083_200_000)
        #expect(try read("@20261201") == 20_261_201)
    }

    @Test func `a zone has its summer time, also in years to come`() throws {
        for year in ["2026", "2050"] {
            let summer = try read("\(year)-07-01 12:00 Europe/Berlin")
            #expect(try summer == read("\(year)-07-01 10:00"))
        }
    }

    @Test(arguments: ["CEST", "Europe/Nowhere", "Europe", "../etc/passwd", "/etc/passwd"])
    func `a zone that the system does not know is an error`(zone: String) {
        let error = #expect(throws: InputError.self) { try read("2026-12-01 10:00 \(zone)") }
        #expect(error != .noSuchTime)
    }

    @Test func `what lies before 1970 is 1970, as negative times are places`() throws {
        #expect(try read("1969-12-31T23:59:59.999Z") == 0)
        #expect(try read("0001-01-01") == 0)
    }

    @Test func `fractions of a second count`() throws {
        #expect(try read("1970-01-01T00:00:01.5Z") == 1500)
        #expect(try read("1970-01-01T00:00:01,123456") == 1123)
        #expect(try read("1796119200.25") == 1_796_119_200_250)
    }

    @Test(arguments: ["202612", "202612011000", "20261201100000"])
    func `digits that look like a date are no number`(text: String) throws {
        #expect(throws: InputError.self) { try read(text) }
        #expect(try read("@\(text)") == Int64(text))
    }

    @Test func `small numbers are the milliseconds that tests stamp records with`() throws {
        #expect(try read("17") == 17)
        #expect(try read("@0") == 0)
    }

    @Test(arguments: [
        "2026-02-30", "2026-04-31T00:00:00Z", "2027-02-29", "2026-13-01", "2026-00-10",
        "20260230", "20261301",
    ])
    func `a date that does not exist is an error`(text: String) {
        #expect(throws: InputError.noSuchTime) { try read(text) }
    }

    @Test(arguments: [
        "", "tomorrow", "-1", "26-12-01", "12/01/2026", "01-12-2026", "2026-12", "10:00",
        "Dec 2026",
        "2026-12-01T10:00+1:0:0", "2026-12-01T10:00 11:00", "2026-12-01 1 2 3", "@", "1e9",
        "+01:00", "2026-12-01T24:00", "2026-12-01T10:60", "2026-12-01T10:30.5", "1.12.2026",
        "Dec 1 2026",
    ])
    func `anything else is an error that shows how to write a time`(text: String) {
        #expect(throws: InputError("write \(PointInTime.forms)")) { try read(text) }
    }
}
