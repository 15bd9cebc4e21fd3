/// A day of the Gregorian calendar, which is continued into the past.
///
/// The arithmetic counts in eras of 400 years that begin in March, so that a leap day is the last of its year
/// (http://howardhinnant.github.io/date_algorithms.html).
package struct CivilDate: Equatable, Sendable {
    package let year: Int
    package let month: Int
    package let day: Int

    /// The day that lies so many days after 1970-01-01.
    package init(daysSinceEpoch days: Int) {
        let (era, rest) = (days + 719_468).quotientAndRemainder(dividingByFloored: 146_097)
        let quarters: UInt32 = 4 &* UInt32(truncatingIfNeeded: rest) &+ 3
        let inCentury: UInt32 = quarters % 146_097 | 3
        let yearOfEra: UInt32 = quarters / 146_097 &* 100 &+ inCentury / 1461
        let fifths: UInt32 = inCentury % 1461 / 4 &* 5 &+ 2
        let fromMarch = Int(fifths / 153)
        year = era &* 400 &+ Int(yearOfEra) &+ (fromMarch < 10 ? 0 : 1)
        month = fromMarch < 10 ? fromMarch &+ 3 : fromMarch &- 9
        day = Int(fifths % 153 / 5 &+ 1)
    }

    /// Nil if there is no such day, as for 30 February, or if the year has more than eight digits.
    package init?(year: Int, month: Int, day: Int) {
        guard year.magnitude < 100_000_000, (1...12).contains(month), (1...31).contains(day) else {
            return nil
        }
        self.year = year
        self.month = month
        self.day = day
        guard day <= 28 || self == CivilDate(daysSinceEpoch: daysSinceEpoch) else { return nil }
    }

    /// The days since 1970-01-01.
    package var daysSinceEpoch: Int {
        let (era, years) = (month > 2 ? year : year - 1).quotientAndRemainder(
            dividingByFloored: 400)
        let dayOfYear: Int = (153 * ((month + 9) % 12) + 2) / 5 + day - 1
        let dayOfEra: Int = years * 365 + years / 4 - years / 100 + dayOfYear
        return era * 146_097 + dayOfEra - 719_468
    }
}

extension Int {
    /// Rounds down, also below zero; the remainder of a positive divisor is never negative.
    @inlinable package func quotientAndRemainder(
        dividingByFloored divisor: Int
    ) -> (quotient: Int, remainder: Int) {
        let (quotient, remainder) = quotientAndRemainder(dividingBy: divisor)
        return remainder < 0 ? (quotient &- 1, remainder &+ divisor) : (quotient, remainder)
    }
}
