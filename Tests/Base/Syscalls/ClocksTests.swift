import Syscalls
import Testing

struct ClocksTests {
    private let instant = Instant(nanoseconds: 5_000_000_000)
    private let time = Timestamp(rawValue: 1_800_000_000_000)
    private static let extremes: [Int64] = [.min, .min + 1, -1, 0, 1, .max - 1, .max]

    @Test func `Ordinary times move by the milliseconds that are given`() {
        #expect(instant.advanced(byMilliseconds: 3).nanoseconds == 5_003_000_000)
        #expect(instant.advanced(byMilliseconds: -6000).nanoseconds == -1_000_000_000)
        #expect(time.advanced(byMilliseconds: 3).rawValue == 1_800_000_000_003)
        #expect(time.earlier(byMilliseconds: 3).rawValue == 1_799_999_999_997)
        #expect(time.earlier(byMilliseconds: -3) == time.advanced(byMilliseconds: 3))
        #expect(time.milliseconds(since: time.advanced(byMilliseconds: 3)) == -3)
    }

    @Test func `The time between instants is rounded towards zero`() {
        let later = Instant(nanoseconds: 5_001_999_999)
        #expect(later.milliseconds(since: instant) == 1)
        #expect(instant.milliseconds(since: later) == -1)
    }

    /// The first number overflows in the sum, and the others already as nanoseconds.
    @Test(arguments: [Int64.max / 1_000_000, .max / 1_000_000 + 1, .max - 1, .max])
    func `An instant that is out of range is distant`(milliseconds: Int64) {
        let negative = Instant(nanoseconds: -instant.nanoseconds)
        #expect(instant.advanced(byMilliseconds: milliseconds) == .distantFuture)
        #expect(negative.advanced(byMilliseconds: -milliseconds) == .distantPast)
    }

    @Test func `A timestamp that is out of range is distant`() {
        let negative = Timestamp(rawValue: -time.rawValue)
        #expect(time.advanced(byMilliseconds: .max - 1) == .distantFuture)
        #expect(negative.earlier(byMilliseconds: .max - 1) == .distantPast)
        #expect(time.milliseconds(since: Timestamp(rawValue: .min + 1)) == .max)
        #expect(negative.milliseconds(since: Timestamp(rawValue: .max - 1)) == .min)
    }

    @Test func `The largest number means for ever, also where the result would fit`() {
        #expect(time.earlier(byMilliseconds: .max) == .distantPast)
        #expect(time.advanced(byMilliseconds: .min) == .distantPast)
        #expect(time.earlier(byMilliseconds: .min) == .distantFuture)
        #expect(Timestamp(rawValue: -1).advanced(byMilliseconds: .max) == .distantFuture)
    }

    @Test(arguments: extremes)
    func `A distant time stays distant`(milliseconds: Int64) {
        for distant in [Instant.distantPast, .distantFuture] {
            #expect(distant.advanced(byMilliseconds: milliseconds) == distant)
        }
        for distant in [Timestamp.distantPast, .distantFuture] {
            #expect(distant.advanced(byMilliseconds: milliseconds) == distant)
            #expect(distant.earlier(byMilliseconds: milliseconds) == distant)
        }
    }

    @Test func `A distant time is endlessly far from all others`() {
        #expect(Instant.distantFuture.milliseconds(since: instant) == .max)
        #expect(Instant.distantPast.milliseconds(since: instant) == .min)
        #expect(instant.milliseconds(since: .distantPast) == .max)
        #expect(instant.milliseconds(since: .distantFuture) == .min)
        #expect(Instant.distantFuture.milliseconds(since: .distantFuture) == 0)
        #expect(Timestamp.distantFuture.milliseconds(since: time) == .max)
        #expect(time.milliseconds(since: .distantFuture) == .min)
    }

    @Test(arguments: extremes, extremes)
    func `The time between two timestamps has the sign of their order`(left: Int64, right: Int64) {
        let span = Timestamp(rawValue: left).milliseconds(since: Timestamp(rawValue: right))
        #expect(span.signum() == (left == right ? 0 : left < right ? -1 : 1))
    }
}
