import Parquet
import Testing

struct WiderNumberTests {
    private func text(_ type: WiderNumber, _ digits: Int, scale: Int) -> String? {
        switch type.value(of: Int128(digits), scale: scale) {
        case .floating(let number)?: number.description
        case .integer(let number)?: number.description
        default: nil
        }
    }

    @Test func `a double takes only the numbers that it prints as they were`() {
        #expect(text(.double, -(1 << 53), scale: 0) == "-9007199254740992.0")
        #expect(text(.double, 1 << 53 + 1, scale: 0) == nil)
        #expect(text(.double, 100_000_000_000_000_000, scale: 18) == "0.1")
        #expect(text(.double, 1_234_567_890_123_456, scale: 2) == nil)
        #expect(text(.double, 3, scale: 30) == "3e-30")
    }

    @Test func `a decimal takes a number only with all its digits`() {
        #expect(text(.decimal(precision: 5, scale: 3), -9999, scale: 2) == "-99990")
        #expect(text(.decimal(precision: 5, scale: 3), 100, scale: 0) == nil)
        #expect(text(.decimal(precision: 5, scale: 1), 125, scale: 2) == nil)
    }
}
