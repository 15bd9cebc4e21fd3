import Encoding

/// A 128-bit identifier, of a topic, a directory, a client instance.
@usableFromInline package struct Uuid: Hashable, Sendable {
    /// The first eight bytes.
    @usableFromInline package let high: UInt64

    /// The last eight bytes.
    @usableFromInline package let low: UInt64

    /// An identifier of these sixteen bytes.
    @inlinable package init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    /// The identifier that stands for none.
    @inlinable package static var zero: Uuid { Uuid(high: 0, low: 0) }

    /// Whether it stands for none.
    @inlinable package var isZero: Bool { high == 0 && low == 0 }

    /// A random identifier (version 4) as Kafka gives them: its text does not begin with a dash.
    package static func random(using generator: inout some RandomNumberGenerator) -> Uuid {
        while true {
            let uuid = Uuid(
                high: generator.next() & ~0xF000 | 0x4000,
                low: generator.next() & ~(3 << 62) | (2 << 62))
            if !uuid.description.hasPrefix("-") { return uuid }
        }
    }
}

extension Uuid: Comparable {
    @inlinable package static func == (left: Uuid, right: Uuid) -> Bool {
        left.high == right.high && left.low == right.low
    }

    @inlinable package static func < (left: Uuid, right: Uuid) -> Bool {
        (left.high, left.low) < (right.high, right.low)
    }
}

// MARK: - Text

extension Uuid: CustomStringConvertible, LosslessStringConvertible {
    /// The identifier as Kafka writes it: base64url in 22 letters, such as
    /// `AAAAAAAAAAAAAAAAAAAAAA` for ``zero``.
    @usableFromInline package var description: String {
        Base64.address(
            (0..<16).map { UInt8(truncatingIfNeeded: ($0 < 8 ? high : low) >> (56 - $0 % 8 * 8)) })
    }

    /// Reads what ``description`` writes; nil if it is no such text.
    @usableFromInline package init?(_ description: String) {
        guard description.utf8.count == 22, let bytes = Base64.bytes(ofAddress: description) else {
            return nil
        }
        func number(_ half: ArraySlice<UInt8>) -> UInt64 { half.reduce(0) { $0 << 8 | UInt64($1) } }
        self.init(high: number(bytes[..<8]), low: number(bytes[8...]))
    }

    /// The identifier in hexadecimal with hyphens, as Java writes it.
    package var hyphenated: String {
        [high, low].flatMap { half in
            (0..<8).reversed().map { UInt8(truncatingIfNeeded: half >> (8 * $0)) }
        }.uuidText
    }
}
