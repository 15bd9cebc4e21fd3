import Bytes
import Encoding
import SchemaCore

extension Cells {
    /// Converts a valid JSON value to the date, time, decimal or bytes that its step asks for.
    @inline(never) mutating func convert(json value: RawSpan, _ step: Step, _ repetition: Int)
        throws(DataError)
    {
        var scanner = JSONScanner(value)
        switch (step.action, scanner.peek()) {
        case (.count, "-"), (.count, "0"..."9"):
            guard let count = try DecimalNumber(&scanner).integer else { break }
            return time(count: count, step, repetition)
        case (.unscaled, "-"), (.unscaled, "0"..."9"):
            guard step.kind == .decimal else { return put(value, step.leaf, repetition) }
            let number = try DecimalNumber(&scanner)
            let digits = number.isNegative ? -Int128(number.digits) : Int128(number.digits)
            return try decimal(
                number.isCut ? nil : digits, scale: -number.exponent, step, repetition)
        case (.timeText, "\""), (.unscaled, "\""), (.base64, "\""):
            let text = value.extracting(scanner.string())
            return try convert(text, scale: step.digits.scale, step, repetition)
        case (.scaled, "{"):
            guard scanner.enter("{") else { break }
            var scale: Int32?
            var text: Range<Int>?
            repeat {
                let name = value.extracting(scanner.name())
                if name.spells("value"), scanner.peek() == "\"" {
                    text = scanner.string()
                } else if name.spells("scale") {
                    scale = (try? DecimalNumber(&scanner))?.integer.flatMap { Int32(exactly: $0) }
                } else {
                    return unfit(step, repetition)
                }
            } while scanner.hasMore(before: "}")
            guard let scale, let text else { break }
            return try convert(value.extracting(text), scale: Int(scale), step, repetition)
        default: break
        }
        unfit(step, repetition)
    }

    private mutating func convert(_ escaped: RawSpan, scale: Int, _ step: Step, _ repetition: Int)
        throws(DataError)
    {
        // A span of `text` would borrow all of `self`.
        var buffer = ByteBuffer()
        swap(&buffer, &text)
        buffer.assign(unescaping: escaped)
        if step.action == .timeText {
            time(text: buffer.bytes, step, repetition)
        } else if !buffer.decodeBase64() {
            unfit(step, repetition)
        } else if step.action == .base64 {
            put(buffer.bytes, step.leaf, repetition)
        } else {
            try decimal(unscaled: buffer.bytes, scale: scale, step, repetition)
        }
        text = buffer
    }
}

extension ByteBuffer {
    /// Replaces Base64 by its bytes in place; false if it is something else.
    fileprivate mutating func decodeBase64() -> Bool {
        var end = count
        while end > count - 2, bytes.has("=", at: end - 1) { end -= 1 }
        var bits: UInt32 = 0
        for index in 0..<end {
            let letter = UInt32(bytes[at: index])
            switch Unicode.Scalar(bytes[at: index]) {
            case "A"..."Z": bits = bits << 6 | (letter - 65)
            case "a"..."z": bits = bits << 6 | (letter - 71)
            case "0"..."9": bits = bits << 6 | (letter + 4)
            case "+": bits = bits << 6 | 62
            case "/": bits = bits << 6 | 63
            default: return false
            }
            guard index % 4 > 0 else { continue }
            let byte = UInt8(truncatingIfNeeded: bits >> (6 - index % 4 * 2))
            overwrite(at: index * 3 / 4, with: byte)
        }
        truncate(to: end * 3 / 4)
        return end % 4 != 1
    }
}
