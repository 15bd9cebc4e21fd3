import Glibc

/// A point in monotonic time: what timers and deadlines are made of.
///
/// Nanoseconds of CLOCK_MONOTONIC. (`ContinuousClock` counts on while the machine sleeps, and
/// brings the concurrency library with it.)
package struct Instant: Hashable, Comparable, Sendable {
    package let nanoseconds: Int64

    package init(nanoseconds: Int64) {
        self.nanoseconds = nanoseconds
    }

    /// The deadline that never comes.
    package static let distantFuture: Instant = Instant(nanoseconds: .max)
    /// The deadline that has always passed, and the time of what has never happened.
    package static let distantPast: Instant = Instant(nanoseconds: .min)

    /// Reads the clock.
    ///
    /// Only the executable and the event loops should; other code gets the time as an argument.
    package static func now() -> Instant {
        Instant(nanoseconds: read(CLOCK_MONOTONIC))
    }

    /// How many milliseconds the machine has slept since it was booted; this clock stood still meanwhile.
    package static func millisecondsAsleep() -> Int64 {
        max(0, read(CLOCK_BOOTTIME) - read(CLOCK_MONOTONIC)) / 1_000_000
    }

    package static func < (left: Instant, right: Instant) -> Bool {
        left.nanoseconds < right.nanoseconds
    }

    /// Returns a later instant, or an earlier one; one that is out of range becomes distant, and a distant one stays so.
    package func advanced(byMilliseconds milliseconds: Int64) -> Instant {
        let (product, overflows) = milliseconds.multipliedReportingOverflow(by: 1_000_000)
        let step: Int64 = overflows ? .endless(like: milliseconds) : product
        return Instant(nanoseconds: nanoseconds.advancedTime(by: step))
    }

    /// Milliseconds from `earlier` to here, rounded towards zero; the largest or smallest number if one of them is distant.
    package func milliseconds(since earlier: Instant) -> Int64 {
        let span: Int64 = nanoseconds.time(since: earlier.nanoseconds)
        return span.isEndless ? span : span / 1_000_000
    }
}

/// A point in wall-clock time, such as the timestamp of a record.
///
/// It counts milliseconds since 1970-01-01T00:00:00Z. The clock may jump in either direction, so timeouts use
/// ``Instant``.
package struct Timestamp: RawRepresentable, Hashable, Comparable, Sendable {
    package let rawValue: Int64

    package init(rawValue: Int64) {
        self.rawValue = rawValue
    }

    /// The deadline that never comes.
    package static let distantFuture: Timestamp = Timestamp(rawValue: .max)
    /// The deadline that has always passed, and the time of what has never happened.
    package static let distantPast: Timestamp = Timestamp(rawValue: .min)

    /// Reads the clock.
    ///
    /// Only the executable and the event loops should; other code gets the time as an argument.
    package static func now() -> Timestamp {
        Timestamp(rawValue: read(CLOCK_REALTIME) / 1_000_000)
    }

    package static func < (left: Timestamp, right: Timestamp) -> Bool {
        left.rawValue < right.rawValue
    }

    /// Returns a later time, or an earlier one; one that is out of range becomes distant, and a distant one stays so.
    package func advanced(byMilliseconds milliseconds: Int64) -> Timestamp {
        Timestamp(rawValue: rawValue.advancedTime(by: milliseconds))
    }

    /// Returns the time that lies so long before this one, with the limits of ``advanced(byMilliseconds:)``.
    package func earlier(byMilliseconds milliseconds: Int64) -> Timestamp {
        advanced(byMilliseconds: Int64(0).time(since: milliseconds))
    }

    /// Milliseconds from `earlier` to here; the largest or smallest number if one of them is distant.
    package func milliseconds(since earlier: Timestamp) -> Int64 {
        rawValue.time(since: earlier.rawValue)
    }
}

/// The arithmetic of both clocks, which cannot overflow.
///
/// Settings and records bring any number, and Kafka writes "for ever" as the largest one. So the two ends of the range count as
/// infinite: a result beyond them becomes one of them, and nothing that is added brings them back.
extension Int64 {
    fileprivate var isEndless: Bool { self == .max || self == .min }

    fileprivate static func endless(like sign: Int64) -> Int64 { sign < 0 ? .min : .max }

    fileprivate func advancedTime(by step: Int64) -> Int64 {
        if isEndless { return self }
        let (sum, overflows) = addingReportingOverflow(step)
        return overflows || step.isEndless ? .endless(like: step) : sum
    }

    fileprivate func time(since earlier: Int64) -> Int64 {
        let (span, overflows) = subtractingReportingOverflow(earlier)
        guard overflows || isEndless || earlier.isEndless else { return span }
        return self == earlier ? 0 : self < earlier ? .min : .max
    }
}

/// Nanoseconds on a clock.
private func read(_ clock: clockid_t) -> Int64 {
    var time = timespec()
    unsafe clock_gettime(clock, &time)
    return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
}
