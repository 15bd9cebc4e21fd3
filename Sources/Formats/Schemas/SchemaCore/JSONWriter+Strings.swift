import Encoding

extension JSONWriter {
    /// Appends a string in quotation marks, with control characters escaped.
    package mutating func write(utf8 text: RawSpan) throws(DataError) {
        write("\"")
        if Self.isPlain(text) { write(verbatim: text) } else { try write(escaping: text) }
        write("\"")
    }

    /// Appends bytes as Base64 in quotation marks.
    package mutating func write(base64 data: RawSpan) {
        write("\"")
        var offset = 0
        while data.byteCount &- offset >= 8 {
            let bits = data.littleEndian(UInt64.self, at: offset).byteSwapped
            write(packed: Self.letters(of: bits), count: 8)
            offset &+= 6
        }
        while offset < data.byteCount {
            let count = min(data.byteCount &- offset, 6)
            let letters = Self.letters(of: Self.word(of: data, at: offset).byteSwapped)
            write(packed: letters, count: (4 &* count &+ 2) / 3)
            offset &+= count
        }
        write(packed: 0x3d3d, count: (3 &- data.byteCount % 3) % 3)
        write("\"")
    }

    private static var ones: UInt64 { 0x0101_0101_0101_0101 }

    /// The eight letters of Base64 for the highest 48 bits.
    @inline(__always) private static func letters(of bits: UInt64) -> UInt64 {
        let halves: UInt64 = bits &>> 40 | (bits &<< 16) & 0x00ff_ffff_0000_0000
        let mask: UInt64 = 0x0fff_0000_0fff
        let quarters: UInt64 = (halves &>> 12) & mask | (halves & mask) &<< 16
        let sixes: UInt64 = 0x003f_003f_003f_003f
        let values: UInt64 = (quarters &>> 6) & sixes | (quarters & sixes) &<< 8
        func from(_ least: UInt64) -> UInt64 { ((values &+ ones &* (128 &- least)) &>> 7) & ones }
        let raised: UInt64 = values &+ ones &* 65 &+ from(26) &* 6 &+ from(63) &* 3
        return raised &- from(52) &* 75 &- from(62) &* 15
    }

    /// Loads the eight bytes from `offset` on, with zeros for those past the end.
    @inline(__always) private static func word(of bytes: RawSpan, at offset: Int) -> UInt64 {
        let count = bytes.byteCount &- offset
        if count >= 8 { return bytes.littleEndian(UInt64.self, at: offset) }
        var word: UInt64 = 0
        for index in 0..<count {
            word |= UInt64(bytes.littleEndian(UInt8.self, at: offset &+ index)) &<< (8 &* index)
        }
        return word
    }

    /// Sets the top bit of the first byte that needs an escape or is not ASCII, and perhaps of later ones.
    @inline(__always) private static func marks(in word: UInt64) -> UInt64 {
        // Flipping bit 1 turns the quotation mark into 0x20, right after the control characters, so one
        // comparison finds both.
        let low: UInt64 = (word ^ (ones &* 0x02)) &- ones &* 0x21
        let backslash: UInt64 = (word ^ (ones &* 0x5c)) &- ones
        let high: UInt64 = word &+ ones
        return (low | backslash | high) & (ones &* 0x80)
    }

    @inline(__always) private static func isPlain(_ text: RawSpan) -> Bool {
        let count = text.byteCount
        guard count >= 4 else {
            return marks(in: word(of: text, at: 0)).trailingZeroBitCount / 8 == count
        }
        guard count >= 8 else {
            let head = UInt64(text.littleEndian(UInt32.self, at: 0))
            let tail = UInt64(text.littleEndian(UInt32.self, at: count &- 4))
            return marks(in: head | tail &<< 32) == 0
        }
        var offset = count &- 8
        while offset > 0 {
            guard marks(in: text.littleEndian(UInt64.self, at: offset)) == 0 else { return false }
            offset &-= 8
        }
        return marks(in: text.littleEndian(UInt64.self, at: 0)) == 0
    }

    @inline(never) private mutating func write(escaping text: RawSpan) throws(DataError) {
        var offset = 0
        while offset < text.byteCount {
            let word = Self.word(of: text, at: offset)
            let marks = Self.marks(in: word)
            guard marks & 0x80 != 0 else {
                let plain = marks.trailingZeroBitCount / 8
                write(packed: word, count: plain)
                offset &+= plain
                continue
            }
            guard let (scalar, length) = Self.scalar(UInt32(truncatingIfNeeded: word)) else {
                throw DataError("the string is not UTF-8")
            }
            if length == 1 || scalar.isControl {
                write(escaped: scalar)
            } else {
                write(packed: word, count: length)
            }
            offset &+= length
        }
    }

    /// The character that begins in the lowest byte, and the length of its UTF-8; nil if that is not well-formed.
    @inline(__always) private static func scalar(_ word: UInt32) -> (Unicode.Scalar, Int)? {
        let second: UInt32 = (word &>> 8) & 0x3f
        let third: UInt32 = second &<< 6 | (word &>> 16) & 0x3f
        let (value, least, length): (UInt32, UInt32, Int)
        if word & 0x80 == 0 {
            value = word & 0x7f
            least = 0
            length = 1
        } else if word & 0xc0e0 == 0x80c0 {
            value = (word & 0x1f) &<< 6 | second
            least = 0x80
            length = 2
        } else if word & 0xc0_c0f0 == 0x80_80e0 {
            value = (word & 0x0f) &<< 12 | third
            least = 0x800
            length = 3
        } else if word & 0xc0c0_c0f8 == 0x8080_80f0 {
            let fourth: UInt32 = third &<< 6 | (word &>> 24) & 0x3f
            value = (word & 0x07) &<< 18 | fourth
            least = 0x10000
            length = 4
        } else {
            return nil
        }
        guard value >= least, let scalar = Unicode.Scalar(value) else { return nil }
        return (scalar, length)
    }

    private mutating func write(escaped scalar: Unicode.Scalar) {
        write("\\")
        switch scalar {
        case "\"", "\\": write(scalar)
        case "\n": write("n")
        case "\r": write("r")
        case "\t": write("t")
        default:
            write("u")
            write(hexadecimal: UInt8(truncatingIfNeeded: scalar.value >> 8))
            write(hexadecimal: UInt8(truncatingIfNeeded: scalar.value))
        }
    }

    /// Appends two hexadecimal digits in lower case.
    @inlinable package mutating func write(hexadecimal byte: UInt8) {
        let values = UInt64(byte &>> 4) | UInt64(byte & 15) &<< 8
        let letters: UInt64 = ((values &+ 0x0606) &>> 4) & 0x0101
        write(packed: values &+ 0x3030 &+ letters &* 39, count: 2)
    }
}
