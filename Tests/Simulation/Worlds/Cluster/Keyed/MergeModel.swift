internal import Encoding
internal import KafkaProtocol

/// What each engine of `strom.merge` must make of the changes that ``HashedKeys`` writes.
struct MergeModel {
    static let engines: [String] = [
        "last", "first", "versioned:v", "partial", "aggregate:sum(n),max(v),min(a),first(b)",
    ]

    let engine: String
    let ignoresDeletes: Bool

    static func fields(of value: String) -> [String: Int64] {
        let members: [(String, JSON)] = JSON(reading: Array(value.utf8))?.members ?? []
        return Dictionary(uniqueKeysWithValues: members.map { ($0, $1.integer ?? -1) })
    }

    /// Returns each key's row, and the offset of the change that has made it.
    func rows(after input: NewestRecords) -> [String: (offset: Offset, fields: [String: Int64])] {
        var rows: [String: (offset: Offset, fields: [String: Int64])] = [:]
        for (key, change) in input.all {
            guard let new = change.value.map(Self.fields) else {
                let isLate: Bool = change.expiredOffset.map { $0 != rows[key]?.offset } ?? false
                if !ignoresDeletes, !isLate { rows[key] = nil }
                continue
            }
            if let row = merged(new, into: rows[key]?.fields) { rows[key] = (change.offset, row) }
        }
        return rows
    }

    private func merged(_ new: [String: Int64], into old: [String: Int64]?) -> [String: Int64]? {
        guard let old else { return new }
        switch engine {
        case "last": return new
        case "first": return nil
        case "versioned:v": return new["v", default: 0] < old["v", default: 0] ? nil : new
        case "partial": return old.merging(new) { $1 }
        default:
            var row: [String: Int64] = old.merging(new) { first, _ in first }
            row["n"] = old["n", default: 0] + new["n", default: 0]
            row["v"] = max(old["v", default: 0], new["v", default: 0])
            row["a"] = [old["a"], new["a"]].compactMap { $0 }.min()
            return row
        }
    }
}

extension NewestRecords.Newest {
    /// The offset of the row for which a broker has written this tombstone; nil for any other record.
    var expiredOffset: Offset? {
        guard value == nil, headers.count == 2, let text = headers[1] else { return nil }
        return Int64(String(decoding: text, as: UTF8.self)).map(Offset.init(rawValue:))
    }
}
