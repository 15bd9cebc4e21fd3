/// What Debezium sends in the place of a large value that an update has not changed.
package enum DebeziumPlaceholders {
    /// The placeholders in Parquet's encoding PLAIN.
    ///
    /// They are those for text and bytes, for `hstore` as JSON, for arrays of UUIDs, and for arrays of dates and numbers.
    package static let all: [[UInt8]] = {
        let text = "__debezium_unavailable_value"
        let texts = [text, #"{"\#(text)":"\#(text)"}"#, "b68a35a7-17ad-35b3-af2a-ae46edb4545a"]
        func numbers<Bits: FixedWidthInteger>(_ bits: (UInt8) -> Bits) -> [UInt8] {
            text.utf8.map(bits).flatMap { number in
                (0..<Bits.bitWidth / 8).map { UInt8(truncatingIfNeeded: number >> (8 * $0)) }
            }
        }
        let counted: [[UInt8]] = texts.map { [UInt8($0.utf8.count), 0, 0, 0] + Array($0.utf8) }
        return counted + [
            numbers { Int32($0) }, numbers { Int64($0) }, numbers { Float($0).bitPattern },
            numbers { Double($0).bitPattern },
        ]
    }()
}
