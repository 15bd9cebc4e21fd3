import Configuration
import SchemaCore

/// The rules of `aggregate`, which know no format.
extension MergeEngine.Function {
    /// What a field becomes.
    enum Outcome {
        case old, new
        case computed(Quantity)
    }

    /// Combines a change's value with the row's, of which neither is null; `old` is nil if the row has none.
    ///
    /// The new value is checked even without an old one, so that a table can refuse a change when it is produced.
    @inline(__always)
    func combine(
        _ new: RawSpan, with old: RawSpan?, reading read: (RawSpan) throws(DataError) -> Quantity?
    ) throws(DataError) -> Outcome {
        let given: Quantity? = self == .first ? nil : try operand(read(new))
        guard let old else { return .new }
        guard let given else { return .old }
        let known: Quantity = try operand(read(old))
        return switch self {
        case .first: .old
        case .min: try given.isLess(than: known) ? .new : .old
        case .max: try known.isLess(than: given) ? .new : .old
        case .sum: .computed(try known.adding(given))
        case .product: .computed(try known.multiplied(by: given))
        case .all: given.isZero ? .new : .old
        case .any: given.isZero ? .old : .new
        }
    }

    /// Returns a value if the function can take it; nil stands for one that is no number, no time, no text and no boolean.
    private func operand(_ value: Quantity?) throws(DataError) -> Quantity {
        switch (self, value) {
        case (.all, .boolean(let value)), (.any, .boolean(let value)): return .boolean(value)
        case (.all, _), (.any, _): throw DataError(.noBoolean)
        case (.sum, nil), (.sum, .text), (.sum, .time), (.sum, .boolean): throw DataError(.noNumber)
        case (.product, nil), (.product, .text), (.product, .time), (.product, .boolean):
            throw DataError(.noFactor)
        case (_, nil), (_, .boolean): throw DataError(.noOrder)
        case (_, let value?): return value
        }
    }
}
