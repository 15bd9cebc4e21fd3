import Parquet
import Testing

struct WiderNumberTests {
    static let cases: [(WiderNumber, digits: Int128, scale: Int, Bound?)] = [
        (.double, -(1 << 53), 0, .floating(-9_007_199_254_740_992)),
        (.double, 1 << 53 + 1, 0, nil),
        (.double, 100_000_000_000_000_000, 18, .floating(0.1)),
        (.double, 1_234_567_890_123_456, 2, nil),
        (.double, 3, 30, .floating(3e-30)),
        (.decimal(precision: 5, scale: 3), -9999, 2, .integer(-99990)),
        (.decimal(precision: 5, scale: 3), 100, 0, nil),
        (.decimal(precision: 5, scale: 1), 125, 2, nil),
    ]

    @Test(arguments: cases)
    func `a number keeps its value or is refused`(
        type: WiderNumber, digits: Int128, scale: Int, expected: Bound?
    ) {
        #expect(type.value(of: digits, scale: scale) == expected)
    }
}
