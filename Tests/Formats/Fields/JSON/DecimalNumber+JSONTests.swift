import Encoding
import Testing

@testable import Fields

struct DecimalNumberJSONTests {
    @Test(arguments: [
        "1999", "9007199254740991", "9007199254740993", "9223372036854775807",
        "9223372036854775808",
        "-9223372036854775808", "18446744073709551617", "-0.3",
    ])
    func `numbers at the limits of the short cuts are exact`(digits: String) throws {
        for power in 0..<30 {
            let text = power == 0 ? digits : "\(digits)e-\(power)"
            let bytes = Array(text.utf8)
            var scanner = unsafe JSONScanner(bytes.span.bytes)
            var isLossy = false
            let number = try DecimalNumber(&scanner)
            let double = try number.double(isLossy: &isLossy)
            #expect(double == Double(text))
            #expect(number.integer == Int64(text))
        }
    }
}
