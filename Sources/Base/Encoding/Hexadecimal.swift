extension Sequence<UInt8> {
    /// Two digits for each byte, in small letters.
    package var hexadecimal: String {
        let digits: [UInt8] = Array("0123456789abcdef".utf8)
        return String(
            decoding: flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] }, as: UTF8.self)
    }

    /// Sixteen bytes as Java writes a UUID: in hexadecimal, with hyphens.
    package var uuidText: String {
        let bytes: [UInt8] = Array(self)
        return [0..<4, 4..<6, 6..<8, 8..<10, 10..<16].map { bytes[$0].hexadecimal }
            .joined(separator: "-")
    }
}

extension [UInt8] {
    /// Reads pairs of hexadecimal digits; nil for any other text.
    package init?(hexadecimal text: some StringProtocol) {
        let digits: [Int] = text.compactMap(\.hexDigitValue)
        guard digits.count == text.utf8.count, digits.count.isMultiple(of: 2) else { return nil }
        self = (0..<digits.count / 2).map { UInt8(digits[2 * $0] << 4 | digits[2 * $0 + 1]) }
    }
}
