import Encoding

/// A literal prefilter: ASCII text that every match of a pattern contains, which rules out most texts without running RE2.
///
/// The literal's first and last bytes are searched for at 16 positions at once. Only eight bytes at each end are then compared,
/// so the time is linear. The bit that distinguishes upper from lower case is ignored in all bytes.
struct LiteralPrefilter {
    private typealias Block = SIMD16<UInt8>

    private let count: Int
    /// The bits of a 64-bit word that the literal fills, without the case bits.
    private let mask: UInt64
    private let head: UInt64
    private let tail: UInt64
    private let first: UInt8
    private let last: UInt8

    /// Takes the longest run of ASCII without the special characters; an empty prefilter is in every text.
    init(_ literal: [UInt8], without special: String = "") {
        let runs = literal.split { $0 >= 0x80 || special.utf8.contains($0) }
        let run = Array(runs.max { $0.count < $1.count } ?? [])
        let bytes = unsafe run.span.bytes
        count = run.count
        mask = 0xdfdf_dfdf_dfdf_dfdf >> (8 * max(8 - count, 0))
        head = bytes.word(at: 0) & mask
        tail = bytes.word(at: max(count - 8, 0)) & mask
        first = bytes[at: 0] & 0xdf
        last = bytes[at: count - 1] & 0xdf
    }

    /// Takes the literal with which a regular expression without alternatives begins.
    init(expression: [UInt8]) {
        let rest = expression.drop { $0 == UInt8(ascii: "^") }
        let literal = rest.prefix { !#"\.+*?()[]{}^$"#.utf8.contains($0) }
        // What follows may make the last character optional.
        let certain = literal.dropLast(literal.count < rest.count ? 1 : 0)
        self.init(expression.contains(UInt8(ascii: "|")) ? [] : Array(certain))
    }

    /// Returns false only if the text does not contain the literal, ignoring case.
    func occurs(in text: RawSpan) -> Bool {
        guard count > 0 else { return true }
        let places = text.byteCount &- count &+ 1
        guard places >= 16 else {
            for place in 0..<max(places, 0) where text[at: place] & 0xdf == first {
                if stands(at: place, in: text) { return true }
            }
            return false
        }
        var next = 0
        while next < places {
            let start = min(next, places &- 16)
            let firsts = Self.block(at: start, of: text) & 0xdf .== Block(repeating: first)
            let lasts =
                Self.block(at: start &+ count &- 1, of: text) & 0xdf .== Block(repeating: last)
            var marks = Self.bits(firsts .& lasts)
            while marks != 0 {
                let bit = marks.trailingZeroBitCount
                if stands(at: start &+ bit / 8 &+ bit % 8 &* 8, in: text) { return true }
                marks &= marks &- 1
            }
            next &+= 16
        }
        return false
    }

    /// Whether the text may hide an ASCII match in other bytes: an escape, a long s (C5 BF) or the Kelvin sign (E2 84 AA).
    static func mayBeDisguised(in text: RawSpan) -> Bool {
        guard text.byteCount >= 16 else {
            for index in 0..<text.byteCount where text[at: index] == 0x5c || text[at: index] >= 0x80
            {
                return true
            }
            return false
        }
        var next = 0
        while next < text.byteCount {
            let block = block(at: min(next, text.byteCount &- 16), of: text)
            let letters = (block .== Block(repeating: 0xc5)) .| (block .== Block(repeating: 0xaa))
            if bits(letters .| (block .== Block(repeating: 0x5c))) != 0 { return true }
            next &+= 16
        }
        return false
    }

    @inline(always) private func stands(at place: Int, in text: RawSpan) -> Bool {
        guard text.word(at: place) & mask == head else { return false }
        return text.word(at: place &+ max(count &- 8, 0)) & mask == tail
    }

    @inline(always) private static func block(at start: Int, of text: RawSpan) -> Block {
        unsafe text.unsafeLoadUnaligned(fromByteOffset: start, as: Block.self)
    }

    /// Lane n becomes the lowest bit of byte n, and lane 8 + n the bit above that.
    @inline(always) private static func bits(_ lanes: SIMDMask<SIMD16<Int8>>) -> UInt64 {
        let halves = unsafe unsafeBitCast(lanes, to: SIMD2<UInt64>.self)
        return halves.x & 0x0101_0101_0101_0101 | halves.y & 0x0202_0202_0202_0202
    }
}
