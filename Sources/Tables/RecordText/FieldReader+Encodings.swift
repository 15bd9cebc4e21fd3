package import Fields
package import Filtering

extension FieldReader {
    /// Whether `body` holds for any encoding of any value of a path.
    package func any(
        _ path: Int, in bytes: RawSpan, for use: FieldUse, _ body: PartFields.Predicate
    )
        -> Bool
    {
        any(path, in: bytes) { value in
            var encoding = FieldEncoding.text
            var isTime = true
            switch (use, value.content) {
            case (.display, _): return test(value, as: .json) { body($0, .json) }
            case (_, .null), (.presence, .unfit): return false
            case (.presence, _): return body(RawSpan(), .text)
            case (_, .unfit): return test(value, as: .text) { body($0, .stored(isNumber: true)) }
            case (.shortNumbers, .integer(let number)) where !value.isConverted:
                return body(RawSpan(), .number(Double(number)))
            case (.shortNumbers, .floating(let number)) where number.isFinite && !value.isShort:
                return body(RawSpan(), .number(number))
            case (_, .instant(let nanoseconds)): encoding = .instant(nanoseconds)
            case (_, .timeOfDay(let nanoseconds)): encoding = .timeOfDay(nanoseconds)
            case (_, .floating(let number)) where number.isInfinite:
                encoding = .infinity(number < 0 ? -1 : 1)
            default: isTime = false
            }
            if test(value, as: .typed, { body($0, encoding) }) { return true }
            guard value.isConverted else { return false }
            return test(value, as: .text) { body($0, .stored(isNumber: isTime)) }
        }
    }
}
