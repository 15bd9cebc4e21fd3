import Configuration
import Encoding
import RecordText
import ServiceMessages
package import UserInput

/// Which current records a page has: those with a prefix or with a field's value, within a range of keys.
///
/// An index has its keys in the order of their bytes, in which negative numbers follow the others. So a range that
/// crosses zero is read up to the end of the index, and then from its beginning.
///
/// A UUID is stored as text or as 16 bytes, and the two lie apart in the index. So a prefix or a range of UUIDs is read
/// twice, the text first.
package struct KeySearch {
    /// Empty if `term` is a prefix.
    let field: String
    private(set) var term: [UInt8]
    private(set) var first: [UInt8] = []
    private var last: [UInt8]?
    /// The size of the keys in a range of numbers.
    private var width: Int?
    private let isOfUUIDs: Bool
    /// The bounds of the UUIDs of 16 bytes, if the search goes on with them.
    private var binaryRange: (first: [UInt8], last: [UInt8])?
    /// Whether this is the second pass of a UUID search, which reads the 16-byte keys.
    private var isBinary: Bool = false

    /// The cursors of the second part begin with these bytes, which no text has.
    private static let binaryMark: [UInt8] = [0xff] + "uuid".utf8 + [0xff]

    /// Takes a prefix or a field's value as `text`, and the bounds, which are both included.
    package init(
        field: String? = nil, text: String = "", from: String? = nil, to: String? = nil,
        _ notation: KeyNotation = .base64
    ) throws(InputError) {
        guard notation != .schema else {
            throw InputError("a schema encodes only whole keys, and gives them no order")
        }
        let size: Int? = notation == .plain(.int) ? 4 : notation == .plain(.long) ? 8 : nil
        self.field = field ?? ""
        isOfUUIDs = notation == .plain(.uuid)
        if notation != .base64, field != nil || text.isEmpty || notation == .plain(.uuid) {
            term = Array(text.utf8)
        } else if notation == .plain(.binaryUUID) {
            term = try KeyNotation.plain(.hex).bytes(of: text.filter { $0 != "-" })
        } else {
            guard size == nil else { throw InputError("numbers have no prefix; give a range") }
            term = try notation.bytes(of: text)
        }
        if let size, from != nil || to != nil {
            width = size
            first = [0x80]
            last = [0x7f] + [UInt8](repeating: 0xff, count: size - 1)
        }
        if let from { first = try notation.bytes(of: from) }
        if let to { last = try notation.bytes(of: to) }
        guard max(first.count, last?.count ?? 0) <= WantedKey.maxWholeBytes else {
            throw InputError("a bound has at most \(WantedKey.maxWholeBytes) bytes")
        }
        if isOfUUIDs {
            binaryRange = Self.binaryRange(prefix: field == nil ? text : "", from: from, to: to)
        }
        guard let last, !wraps(from: first) else { return }
        guard !last.lexicographicallyPrecedes(first), isNegative(first) == isNegative(last) else {
            throw InputError("the range ends before it begins")
        }
    }

    /// Returns the range of 16-byte UUIDs to read; nil if none can match, or if the search is unbounded and one pass finds all.
    private static func binaryRange(prefix: String, from: String?, to: String?) -> (
        first: [UInt8], last: [UInt8]
    )? {
        func bytes(_ text: String?, _ digit: Character) -> [UInt8]? {
            let padding: String = [8, 4, 4, 4, 12].map { String(repeating: digit, count: $0) }
                .joined(separator: "-")
            let start: String = text ?? ""
            return try? KeyFormat.binaryUUID.bytes(of: start + padding.dropFirst(start.count))
        }
        guard !prefix.isEmpty || from != nil || to != nil, let low = bytes(prefix, "0"),
            let high = bytes(prefix, "f"),
            let first = bytes(from, "0"), let last = bytes(to, "f")
        else { return nil }
        return (
            low.lexicographicallyPrecedes(first) ? first : low,
            last.lexicographicallyPrecedes(high) ? last : high
        )
    }

    /// Returns the part of the search that a cursor is in, and the key at which it goes on.
    func resumed(at cursor: [UInt8]) -> (search: KeySearch, start: [UInt8]) {
        guard let binaryRange, cursor.starts(with: Self.binaryMark) else {
            return (self, cursor.isEmpty ? first : cursor)
        }
        var part: KeySearch = self
        if field.isEmpty { part.term = [] }
        part.last = binaryRange.last
        part.binaryRange = nil
        part.isBinary = true
        return (part, Array(cursor.dropFirst(Self.binaryMark.count)))
    }

    /// Returns the cursor that leads to a key of this part.
    func cursor(at key: [UInt8]) -> [UInt8] { isBinary ? Self.binaryMark + key : key }

    /// The cursor of the part that follows this one.
    var nextPart: [UInt8]? { binaryRange.map { Self.binaryMark + $0.first } }

    /// Returns the lookup for a listed key; a UUID is also looked up in its other encoding, which may have a newer record.
    func wanted(_ key: [UInt8]) -> WantedKey {
        guard isOfUUIDs, key.count == 16 || key.count == 36 else {
            return WantedKey(shortened: key)
        }
        guard key.count == 16 else {
            let other: [UInt8]? = try? KeyFormat.binaryUUID.bytes(
                of: String(decoding: key, as: UTF8.self))
            return WantedKey(key, or: other.map { [$0] } ?? [])
        }
        return WantedKey(key, or: [Array(key.uuidText.utf8)])
    }

    private func isNegative(_ key: [UInt8]) -> Bool { width != nil && key.first ?? 0 >= 0x80 }

    /// Whether the keys from `start` on are followed by those at the beginning of the index.
    func wraps(from start: [UInt8]) -> Bool { isNegative(start) && !isNegative(last ?? []) }

    /// Whether a listing from `start` has passed the end of the range at this key.
    func ends(before key: [UInt8], from start: [UInt8]) -> Bool {
        !wraps(from: start) && last?.lexicographicallyPrecedes(key) == true
    }

    func admits(_ key: [UInt8]) -> Bool {
        isBinary || binaryRange != nil
            ? (key.count == 16) == isBinary : key.count == width ?? key.count
    }
}
