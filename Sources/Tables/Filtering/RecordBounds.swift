/// The offsets and the timestamps outside of which no record of a partition meets a condition.
///
/// A reader uses them to leave records out, and still applies the filter to the rest. So the bounds may be too wide,
/// but never too narrow. `and` intersects bounds, and `or` takes the smallest that hold both. The complement of bounds
/// that are too wide would be too narrow, so `not` is moved down to the comparisons by De Morgan's laws. Only a
/// comparison of `partition`, `offset` or `timestamp` with an integer excludes anything. Nil stands for no record.
package struct RecordBounds: Equatable, Sendable {
    package private(set) var offsets: ClosedRange<Int64> = .min ... .max
    package private(set) var times: ClosedRange<Int64> = .min ... .max

    /// The bounds that exclude nothing.
    package static let all: RecordBounds = RecordBounds()

    fileprivate static func intersection(_ left: Self?, _ right: Self?) -> Self? {
        guard let left, let right, left.offsets.overlaps(right.offsets),
            left.times.overlaps(right.times)
        else { return nil }
        return Self(
            offsets: left.offsets.clamped(to: right.offsets),
            times: left.times.clamped(to: right.times))
    }

    fileprivate static func union(_ left: Self?, _ right: Self?) -> Self? {
        guard let left, let right else { return left ?? right }
        return Self(
            offsets: left.offsets.extended(over: right.offsets),
            times: left.times.extended(over: right.times))
    }

    /// The bounds of the records whose field compares with a literal in one of these orders: -1, 0 or 1.
    fileprivate static func comparing(
        _ field: FieldRoot, _ orders: [Int], with literal: Literal, in partition: Int32
    ) -> Self? {
        guard literal.number != nil,
            let number = Int64(String(decoding: literal.bytes, as: UTF8.self)),
            number > .min, number < .max
        else { return .all }
        return orders.map { order -> Self? in
            let lowest: Int64 = order < 0 ? .min : number + Int64(order)
            let highest: Int64 = order > 0 ? .max : number + Int64(order)
            return switch field {
            case .partition: lowest...highest ~= Int64(partition) ? .all : nil
            case .offset: Self(offsets: lowest...highest)
            case .timestamp: Self(times: lowest...highest)
            case .key, .value, .headers: .all
            }
        }.reduce(nil, union)
    }
}

extension Condition {
    /// The bounds of the records that meet it, or with `isNegated` of the others; `roots` are those of its paths.
    func bounds(in partition: Int32, _ roots: [FieldRoot], isNegated: Bool = false) -> RecordBounds?
    {
        func joined(_ parts: [RecordBounds?], needsAll: Bool) -> RecordBounds? {
            needsAll != isNegated
                ? parts.reduce(.all, RecordBounds.intersection)
                : parts.reduce(nil, RecordBounds.union)
        }
        func inner(_ part: Condition) -> RecordBounds? {
            part.bounds(in: partition, roots, isNegated: isNegated)
        }
        switch self {
        case .all(let parts): return joined(parts.map(inner), needsAll: true)
        case .any(let parts): return joined(parts.map(inner), needsAll: false)
        case .not(let part): return part.bounds(in: partition, roots, isNegated: !isNegated)
        case .field(let path, .order(let orders, let literals))
        where [.partition, .offset, .timestamp].contains(roots[path]):
            let wanted = (-1...1).filter { orders.contains($0) != isNegated }
            return joined(
                literals.map { .comparing(roots[path], wanted, with: $0, in: partition) },
                needsAll: false)
        case .field: return .all
        }
    }
}

extension ClosedRange {
    fileprivate func extended(over other: Self) -> Self {
        Swift.min(lowerBound, other.lowerBound)...Swift.max(upperBound, other.upperBound)
    }
}
