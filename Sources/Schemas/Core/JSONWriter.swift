package import Encoding

/// Collects JSON text that is safe to print.
///
/// Its user writes the commas and brackets.
package struct JSONWriter: ~Copyable {
    private var bytes: [UInt8] = []

    package init() {}

    /// The number of bytes so far.
    package var count: Int { bytes.count }

    /// The text so far.
    package var text: String { String(decoding: bytes, as: UTF8.self) }

    /// Forgets the text, and keeps its memory.
    package mutating func removeAll() { bytes.removeAll(keepingCapacity: true) }

    /// Appends a bracket, a comma or a colon.
    package mutating func write(_ character: Unicode.Scalar) {
        bytes.append(UInt8(ascii: character))
    }

    /// Appends bytes that are JSON text already, such as a field's name with its quotation marks.
    package mutating func write(verbatim text: RawSpan) {
        unsafe text.withUnsafeBytes { unsafe bytes.append(contentsOf: $0) }
    }

    /// Appends any value.
    package mutating func write(value: JSON) { bytes += value.text.utf8 }
    package mutating func write(boolean: Bool) { write(value: .bool(boolean)) }
    package mutating func write(integer: Int64) { write(value: .int(integer)) }
    package mutating func write(unsigned: UInt64) { bytes += String(unsigned).utf8 }

    /// Appends the shortest digits that give the same number, or `"NaN"`, `"Infinity"` or `"-Infinity"`.
    package mutating func write(double: Double) {
        if double.isFinite { return bytes += String(double).utf8 }
        write(value: double.isNaN ? "NaN" : double < 0 ? "-Infinity" : "Infinity")
    }

    /// The same for a number of 32 bits.
    package mutating func write(float: Float) {
        if float.isFinite { bytes += String(float).utf8 } else { write(double: Double(float)) }
    }

    /// Appends a string in quotation marks, with control characters escaped.
    package mutating func write(utf8 text: RawSpan) throws(DataError) {
        guard
            let text = unsafe text.withUnsafeBytes({ unsafe String(validating: $0, as: UTF8.self) })
        else {
            throw DataError("the string is not UTF-8")
        }
        write(value: .string(text))
    }

    /// Appends bytes as Base64 in quotation marks.
    package mutating func write(base64 data: RawSpan) {
        write(value: .string(Base64.text(unsafe data.withUnsafeBytes { unsafe Array($0) })))
    }
}
