package import Encoding
package import SchemaCore

/// The conversion to and from Avro's `decimal` bytes.
///
/// Avro stores the unscaled number in big-endian two's complement. Bytes that are not a valid number of
/// their type are printed as `"0x…"`, so that nothing is lost.
extension DecimalNumber {
    /// The maximum number of digits, limited because a conversion takes quadratic time.
    private static var maxDigits: Int { 1_000 }

    /// The bytes of a number or a string as a `decimal` or a `big-decimal`; nil if a digit would be lost.
    static func bytes(of value: JSON, as type: AvroType) -> [UInt8]? {
        guard value.items == nil, value.members == nil else { return nil }
        let text = value.string ?? value.text
        if text.utf8.starts(with: "0x".utf8) {
            return FixedText.bytes(ofHexadecimal: Array(text.utf8.dropFirst(2)))
        }
        guard let number = DecimalNumber(text) else { return nil }
        guard case .decimal(let precision, let scale)? = type.logical else {
            let digits: [UInt8] = number.allDigits
            guard digits.count <= maxDigits, Int32(exactly: number.scale) != nil else { return nil }
            var bytes: [UInt8] = []
            bytes.append(counted: number.twosComplement(of: digits))
            bytes.append(long: number.scale)
            return bytes
        }
        let digits: [UInt8] = number.trimmed.allDigits
        let zeros: Int = digits.isEmpty ? 0 : Int(scale) - number.trimmed.scale
        guard zeros >= 0, digits.count + zeros <= min(Int(precision), maxDigits) else { return nil }
        let bytes: [UInt8] = number.twosComplement(of: digits + repeatElement(0, count: zeros))
        let filling: Int = max(type.size - bytes.count, 0)
        return [UInt8](repeating: bytes[0] < 0x80 ? 0 : 0xff, count: filling) + bytes
    }

    /// Digits with the sign of this number, as one whole number in as few bytes as possible.
    private func twosComplement(of digits: [UInt8]) -> [UInt8] {
        // The lowest byte comes first here.
        var bytes = [UInt8](repeating: 0, count: digits.count / 2 + 1)
        for digit in digits {
            var carry = isNegative ? -Int(digit) : Int(digit)
            for index in bytes.indices {
                carry += Int(bytes[index]) * 10
                bytes[index] = UInt8(truncatingIfNeeded: carry)
                carry >>= 8
            }
        }
        while bytes.count > 1, bytes.last == (bytes[bytes.count - 2] < 0x80 ? 0 : 0xff) {
            bytes.removeLast()
        }
        return bytes.reversed()
    }

    /// Appends the number in the bytes of a `decimal`.
    package static func write(
        _ bytes: RawSpan, precision: Int, scale: Int, to writer: inout JSONWriter
    ) {
        guard
            !write(
                unscaled: bytes, precision: min(precision, maxDigits), scale: scale, to: &writer)
        else { return }
        write(raw: bytes, to: &writer)
    }

    /// Appends the number in the bytes of a `big-decimal`, which are the unscaled number as bytes, and an int.
    package static func write(big bytes: RawSpan, to writer: inout JSONWriter) {
        var reader = PayloadReader(bytes)
        do {
            let unscaled = try reader.counted()
            let scale = Int(try reader.int())
            if reader.remaining == 0,
                write(unscaled: unscaled, precision: maxDigits, scale: scale, to: &writer)
            {
                return
            }
        } catch {}
        write(raw: bytes, to: &writer)
    }

    private static func write(raw bytes: RawSpan, to writer: inout JSONWriter) {
        writer.write("\"")
        writer.write("0")
        writer.write("x")
        for index in 0..<bytes.byteCount {
            writer.write(hexadecimal: bytes.littleEndian(UInt8.self, at: index))
        }
        writer.write("\"")
    }

    /// Appends a number; false, with nothing appended, if it has no bytes or too many digits.
    private static func write(
        unscaled bytes: RawSpan, precision: Int, scale: Int, to writer: inout JSONWriter
    ) -> Bool {
        guard bytes.byteCount > 0 else { return false }
        let isNegative = bytes.littleEndian(UInt8.self, at: 0) >= 0x80
        if bytes.byteCount <= 4, scale > 0, scale < 8,
            write(
                small: bytes, isNegative: isNegative, precision: precision, scale: scale,
                to: &writer)
        {
            return true
        }
        let start = writer.count
        let hasPoint = scale > 0 && scale <= 100
        if isNegative { writer.write("-") }
        let first = writer.count
        guard write(magnitude: bytes, isNegative: isNegative, to: &writer),
            writer.count - first <= precision
        else {
            writer.truncate(to: start)
            return false
        }
        if hasPoint {
            writer.insertPoint(before: scale, ofDigitsFrom: first)
        } else if scale != 0 {
            writer.write("e")
            writer.write(integer: Int64(-scale))
        }
        return true
    }

    /// The fast path for most amounts of money: up to eight digits, with the point among them.
    @inline(__always) private static func write(
        small bytes: RawSpan, isNegative: Bool, precision: Int, scale: Int,
        to writer: inout JSONWriter
    ) -> Bool {
        var number: Int64 = isNegative ? -1 : 0
        for index in 0..<bytes.byteCount {
            number = number &<< 8 | Int64(bytes.littleEndian(UInt8.self, at: index))
        }
        guard number.magnitude < 100_000_000 else { return false }
        let digits = JSONWriter.eightDigits(number.magnitude)
        let zeros = (digits & 0x0f0f_0f0f_0f0f_0f0f).trailingZeroBitCount / 8
        let point = 8 &- scale
        guard 8 &- zeros <= precision else { return false }
        let first = min(zeros, point &- 1)
        writer.write(packed: 0x2d, count: isNegative ? 1 : 0)
        writer.write(packed: digits &>> (8 &* first), count: point &- first)
        writer.write(packed: (digits &>> (8 &* point)) &<< 8 | 0x2e, count: scale &+ 1)
        return true
    }

    private static func write(
        magnitude bytes: RawSpan, isNegative: Bool, to writer: inout JSONWriter
    )
        -> Bool
    {
        // The magnitude of a negative number is its flipped bits plus one.
        let flip: UInt8 = isNegative ? 0xff : 0
        var low: UInt64 = 0
        var index: Int = 0
        while index < bytes.byteCount, low < 1 << 48 {
            low = low &<< 8 | UInt64(bytes.littleEndian(UInt8.self, at: index) ^ flip)
            index &+= 1
        }
        guard index < bytes.byteCount else {
            writer.write(unsigned: isNegative ? low &+ 1 : low)
            return true
        }
        // Groups of 16 digits, the lowest first.
        let base: UInt64 = 10_000_000_000_000_000
        var (groups, count) = (InlineArray<64, UInt64>(repeating: 0), 1)
        for index in 0..<bytes.byteCount {
            var carry = UInt64(bytes.littleEndian(UInt8.self, at: index) ^ flip)
            if isNegative, index == bytes.byteCount - 1 { carry += 1 }
            for group in 0..<count {
                (carry, groups[group]) = (groups[group] &* 256 &+ carry).quotientAndRemainder(
                    dividingBy: base)
            }
            guard carry > 0 else { continue }
            guard count < groups.count else { return false }
            groups[count] = carry
            count = count + 1
        }
        writer.write(unsigned: groups[count - 1])
        for group in (0..<count - 1).reversed() { writer.write(digits: groups[group], width: 16) }
        return true
    }
}
