import SchemaCore
import Testing

@Suite struct JSONWriterNumbersTests {
    /// Bits that are spread evenly, and the same in each run.
    private let bits: [UInt64] = (1...5_000).map { $0 &* 0x9e37_79b9_7f4a_7c15 }

    @Test func `whole numbers have their digits`() {
        let powers = sequence(first: UInt64(1)) { $0 < .max / 10 ? $0 * 10 : nil }
        let numbers: [UInt64] = powers.flatMap { [$0 - 1, $0] } + bits.map { $0 >> ($0 % 64) }
        let wrong = (numbers + [1 << 63, .max]).filter { number in
            let signed = Int64(bitPattern: number)
            return written { $0.write(unsigned: number) } != "\(number)"
                || written { $0.write(integer: signed) } != "\(signed)"
        }
        #expect(wrong == [])
    }

    @Test func `digits are filled up to their width`() {
        let wrong = (2...24).filter { width in
            written { $0.write(digits: 42, width: width) } != String(
                repeating: "0", count: width - 2) + "42"
        }
        #expect(wrong == [])
    }

    @Test func `doubles and floats have the digits of the standard library`() {
        var numbers: [Double] = [0, 0.1, 0.3, 9.5, 99.99, 100, 1e15, 1e22, .leastNonzeroMagnitude]
        for exponent in -20...60 {
            let power = Double(sign: .plus, exponent: exponent, significand: 1)
            numbers += [power, power.nextUp, power.nextDown, Double(Float(power).nextDown)]
        }
        for word in bits {
            numbers.append(
                Double(sign: .plus, exponent: Int(word % 75) - 69, significand: Double(word >> 11)))
            numbers.append(Double(word % 1_000_000) / 1_000)
        }
        let wrong = (numbers + numbers.prefix(400).map { -$0 }).filter { number in
            written { $0.write(double: number) } != "\(number)"
                || written { $0.write(float: Float(number)) } != "\(Float(number))"
        }
        #expect(wrong == [])
    }

    @Test(arguments: [(Double.nan, "NaN"), (.infinity, "Infinity"), (-.infinity, "-Infinity")])
    func `what JSON has no number for is a string`(number: Double, word: String) {
        let texts = [
            written { $0.write(double: number) }, written { $0.write(float: Float(number)) },
        ]
        #expect(texts == ["\"\(word)\"", "\"\(word)\""])
    }
}
