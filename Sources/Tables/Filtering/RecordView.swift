import Encoding
import Fields

/// How to interpret the bytes that are passed for a field's value.
package enum FieldEncoding {
    case text
    /// JSON, which only ``FieldUse/display`` gets.
    case json
    /// The text of a date or a timestamp, and its nanoseconds since 1970.
    case instant(Int128)
    case timeOfDay(Int128)
    /// The text of an infinite number, and its sign.
    case infinity(Int)
    /// A finite number without its text, which only ``FieldUse/shortNumbers`` gets.
    case number(Double)
    /// The stored form of a date, a time or a decimal, such as a number of days; the logical value is passed separately.
    case stored(isNumber: Bool)
}

/// Why a field is read.
package enum FieldUse {
    /// Only to know whether it is null, so that its bytes may be left out.
    case presence
    case comparison
    /// To compare it with numbers of at most 15 digits, for which its nearest `Double` decides as its text would.
    case shortNumbers
    /// To show it; only this use gets the values that are null.
    case display
}

/// The fields of the current record's key or value, after masking.
package protocol PartFields: AnyObject {
    /// A test of a field's value.
    typealias Predicate = (RawSpan, FieldEncoding) -> Bool

    /// Whether `body` holds for any value of the path with this number.
    func any(_ path: Int, in stored: RawSpan, for use: FieldUse, _ body: Predicate) -> Bool

    /// Whether `body` holds for the whole text that a reader is shown.
    func testText(of stored: RawSpan, _ body: (RawSpan) -> Bool) -> Bool
}

/// A record as filters and lists of fields see it.
package struct RecordView: ~Escapable {
    /// What a record has beside its bytes.
    package typealias Facts = (partition: Int32, offset: Int64, timestamp: Int64)

    /// The readers of the record's key, value and headers.
    package final class Parts {
        let key: any PartFields
        let value: any PartFields
        let headers: HeaderList

        package init(key: any PartFields, value: any PartFields, headers: HeaderList) {
            self.key = key
            self.value = value
            self.headers = headers
        }
    }

    let facts: Facts
    private let key: RawSpan?
    private let value: RawSpan?
    private let parts: Parts

    @_lifetime(copy key, copy value)
    package init(_ facts: Facts, key: RawSpan?, value: RawSpan?, _ parts: Parts) {
        self.facts = facts
        self.key = key
        self.value = value
        self.parts = parts
    }

    /// Whether `body` holds for any value of one of the paths, which the parts number from `first`.
    func any(
        _ index: Int, of paths: [FieldPath], first: Int = 0, for use: FieldUse,
        _ body: PartFields.Predicate
    ) -> Bool {
        let number = first + index
        switch paths[index].root {
        case .partition: return Self.test(body, about: Int64(facts.partition), for: use)
        case .offset: return Self.test(body, about: facts.offset, for: use)
        case .timestamp: return Self.test(body, about: facts.timestamp, for: use)
        case .key:
            guard let key else { return false }
            return parts.key.any(number, in: key, for: use, body)
        case .value:
            guard let value else { return false }
            return parts.value.any(number, in: value, for: use, body)
        case .headers:
            guard case .member(let wanted)? = paths[index].steps.first else { return false }
            let headers = parts.headers
            let last = (0..<headers.count).last {
                headers.test($0) { name, _ in name.equals(wanted) }
            }
            guard let last else { return false }
            return headers.test(last) { _, value in
                if let value { body(value, .text) } else { false }
            }
        }
    }

    /// Whether `body` holds for the value, the key, or the name or the value of a header.
    func anyText(_ body: (RawSpan) -> Bool) -> Bool {
        if let value, parts.value.testText(of: value, body) { return true }
        if let key, parts.key.testText(of: key, body) { return true }
        let headers = parts.headers
        return (0..<headers.count).contains {
            headers.test($0) { name, value in
                if let value, body(value) { true } else { body(name) }
            }
        }
    }

    /// Tests a number by its decimal text; 20 bytes hold any `Int64` with its sign.
    private static func test(_ body: PartFields.Predicate, about number: Int64, for use: FieldUse)
        -> Bool
    {
        var text = InlineArray<20, UInt8>(repeating: UInt8(ascii: "-"))
        var start = text.count
        var rest = number.magnitude
        repeat {
            start -= 1
            text[start] = 0x30 + UInt8(rest % 10)
            rest /= 10
        } while rest > 0
        let all = unsafe text.span.bytes
        return body(
            all.extracting(droppingFirst: number < 0 ? start - 1 : start),
            use == .display ? .json : .text)
    }
}

/// The headers of the current record, in memory that is reused for the next one.
package final class HeaderList {
    private var bytes: [UInt8] = []
    private var places: [(name: Range<Int>, value: Range<Int>?)] = []

    package init() {}

    package var count: Int { places.count }
    package var byteCount: Int { bytes.count }

    /// Begins the next record.
    package func removeAll() {
        bytes.removeAll(keepingCapacity: true)
        places.removeAll(keepingCapacity: true)
    }

    /// Adds a header.
    package func append(name: RawSpan, value: RawSpan?) {
        let name = bytes.add(name)
        if let value { places.append((name, bytes.add(value))) } else { places.append((name, nil)) }
    }

    /// Asks `body` about the name and the value of a header.
    package func test(_ index: Int, _ body: (RawSpan, RawSpan?) -> Bool) -> Bool {
        let bytes = bytes
        let place = places[index]
        let all = unsafe bytes.span.bytes
        guard let value = place.value else { return body(all.extracting(place.name), nil) }
        return body(all.extracting(place.name), all.extracting(value))
    }
}

extension [UInt8] {
    /// Appends the bytes, and returns their place.
    @discardableResult package mutating func add(_ bytes: RawSpan) -> Range<Int> {
        let start = count
        unsafe bytes.withUnsafeBytes { unsafe append(contentsOf: $0) }
        return start..<count
    }
}
