import Avro
import Encoding
import Parquet
import SchemaCore

// The dates, times and decimals of Connect, Debezium and JSON Schema. Their serializers do not check
// them, so a value that does not fit its type is null, and the rest of its row stays.
extension Cells {
    /// The nanoseconds of the years 1 to 9999, which every engine can read.
    private static var years: ClosedRange<Int128> {
        -62_135_596_800_000_000_000...253_402_300_799_999_999_999
    }

    mutating func unfit(_ step: Step, _ repetition: Int) {
        if step.leaf == Step.noted { tape.last.isUnfit = true }
        if step.leaf >= 0 {
            isLossy = true
            unfitLeaf = step.leaf
        }
        null(step, repetition)
    }

    /// A date or a time as a number of the step's units.
    @inline(never) mutating func time(count: Int64, _ step: Step, _ repetition: Int) {
        guard step.leaf != Step.skipped else { return }
        // Debezium writes these numbers for PostgreSQL's infinities; those of dates have overflowed,
        // and differ between the log and a snapshot.
        switch (step.unit, count) {
        case (TimeText.day, -2_147_472_692), (TimeText.day, -622_191_234),
            (1_000_000, 9_223_372_036_825_200), (_, 9_223_372_036_825_200_000...):
            infinity(Self.years.upperBound, step, repetition)
        case (TimeText.day, -2_147_472_691), (TimeText.day, -625_821_272),
            (1_000_000, -9_223_372_036_832_400), (_, ...(-9_223_372_036_832_400_000)):
            infinity(Self.years.lowerBound, step, repetition)
        default: time(Int128(count) &* Int128(step.unit), step, repetition)
        }
    }

    @inline(never) mutating func time(text: RawSpan, _ step: Step, _ repetition: Int) {
        guard step.leaf != Step.skipped else { return }
        // The same numbers appear as text with `time.precision.mode=isostring`.
        if text.spells("infinity") || text.spells("-5877611-06-21Z")
            || text.spells("+292278994-08-16Z") || text.spells("+294247-01-10T04:00:25.2Z")
        {
            return infinity(Self.years.upperBound, step, repetition)
        }
        if text.spells("-infinity") || text.spells("-5877611-06-22Z")
            || text.spells("+292269055-12-02Z") || text.spells("-290308-12-21T19:59:27.6Z")
        {
            return infinity(Self.years.lowerBound, step, repetition)
        }
        time(
            step.kind.isTimeOfDay ? TimeText.timeOfDay(text) : TimeText.instant(text), step,
            repetition)
    }

    /// Rounds down to the unit of the column.
    mutating func time(_ nanoseconds: Int128?, _ step: Step, _ repetition: Int) {
        guard let nanoseconds, Self.years.contains(nanoseconds), let unit = step.kind.unit else {
            return unfit(step, repetition)
        }
        let (quotient, rest) = nanoseconds.quotientAndRemainder(dividingBy: Int128(unit))
        let count = Int64(truncatingIfNeeded: rest < 0 ? quotient - 1 : quotient)
        if rest != 0, step.leaf >= 0 { isLossy = true }
        guard step.kind == .date else { return put(count, step.leaf, repetition) }
        put(Int32(count), step.leaf, repetition)
    }

    /// An infinity becomes an end of the years, so that it still compares as it should.
    private mutating func infinity(_ end: Int128, _ step: Step, _ repetition: Int) {
        if step.leaf >= 0 { isLossy = true }
        time(step.kind.isTimeOfDay ? nil : end, step, repetition)
    }

    @inline(never)
    mutating func decimal(unscaled bytes: RawSpan, scale: Int, _ step: Step, _ repetition: Int)
        throws(DataError)
    {
        guard step.leaf != Step.skipped else { return }
        guard step.kind == .string else {
            return try decimal(Int128(twosComplement: bytes), scale: scale, step, repetition)
        }
        json.removeAll()
        DecimalNumber.write(bytes, precision: .max, scale: scale, to: &json)
        guard json.last != UInt8(ascii: "\"") else { return unfit(step, repetition) }
        try takeJSON(step.leaf, repetition)
    }

    /// Brings a number to the scale of the step, if no digit is lost.
    mutating func decimal(_ unscaled: Int128?, scale: Int, _ step: Step, _ repetition: Int)
        throws(DataError)
    {
        let shift = unscaled == 0 ? 0 : step.digits.scale - scale
        guard let unscaled, abs(shift) <= 38 else { return unfit(step, repetition) }
        let factor = Int128(UInt128.ten(toThe: abs(shift)))
        let (number, isInexact): (Int128, Bool) =
            shift < 0
            ? (unscaled / factor, unscaled % factor != 0)
            : unscaled.multipliedReportingOverflow(by: factor)
        guard !isInexact, number.magnitude < .ten(toThe: step.digits.precision) else {
            return unfit(step, repetition)
        }
        try put(decimal: number, step, repetition)
    }
}

extension Column.Kind {
    var isTimeOfDay: Bool { self == .timeMillis || self == .timeMicros || self == .timeNanos }

    /// The nanoseconds that a date or a time counts in; nil for other kinds.
    package var unit: Int? {
        switch self {
        case .date: TimeText.day
        case .timeMillis: 1_000_000
        case .timestamp, .timestamptz, .timeMicros: 1_000
        case .timeNanos, .timestampNanos, .localNanos: 1
        default: nil
        }
    }
}
