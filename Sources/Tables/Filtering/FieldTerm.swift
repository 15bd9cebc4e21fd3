import Encoding
package import Fields

/// A value as an index holds it, so that equal values have equal bytes.
///
/// A search has no quotes to tell a number from a string. So it finds a number that a ``Filter`` finds by `f = v`,
/// and a string, a date or a time that a filter finds by `f = 'v'`.
package struct FieldTerm: Equatable {
    /// How values are compared; indexes store these numbers.
    package enum Kind: Int {
        case text, number, instant, timeOfDay
    }

    package let kind: Kind
    package let bytes: [UInt8]

    private init(_ kind: Kind, _ nanoseconds: Int128) {
        self.kind = kind
        bytes = Array(String(nanoseconds).utf8)
    }

    private init(_ text: RawSpan, mayBeNumber: Bool) {
        let number = mayBeNumber ? DecimalNumber(text) : nil
        kind = number == nil ? .text : .number
        bytes = unsafe number?.identity ?? text.withUnsafeBytes { unsafe Array($0) }
    }

    /// The terms of the values that a search for a text finds.
    package static func all(matching wanted: [UInt8]) -> [FieldTerm] {
        let text = unsafe wanted.span.bytes
        var terms = [FieldTerm(text, mayBeNumber: true)]
        if terms[0].kind == .number { terms.append(FieldTerm(text, mayBeNumber: false)) }
        if let time = TimeText.instant(text) { terms.append(FieldTerm(.instant, time)) }
        if let time = TimeText.timeOfDay(text) { terms.append(FieldTerm(.timeOfDay, time)) }
        return terms
    }

    /// Passes on the terms of a value that the reader has just given.
    package static func all(
        of value: FieldValue, by reader: FieldReader, _ take: (FieldTerm) -> Void
    ) {
        var isNumeric = true
        var isDecimal = false
        switch value.content {
        case .null, .container: return
        case .string, .binary, .boolean: isNumeric = false
        case .instant(let time): take(FieldTerm(.instant, time))
        case .timeOfDay(let time): take(FieldTerm(.timeOfDay, time))
        case .number: isDecimal = true
        case .integer, .floating, .unfit: break
        }
        _ = reader.test(value, as: .typed) { text in
            take(FieldTerm(text, mayBeNumber: isNumeric))
            return true
        }
        guard value.isConverted else { return }
        // Connect stores a date as a number, and a decimal as Base64, which may look like one.
        _ = reader.test(value, as: .text) { text in
            take(FieldTerm(text, mayBeNumber: isNumeric && !isDecimal))
            return true
        }
    }
}
