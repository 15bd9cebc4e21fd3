package import KafkaMessages

/// The key of a row that only an upsert table still has, since retention has deleted its record.
package struct LakeOnlyKey: Sendable {
    package let offset: Int64
    package let timeMs: Int64
    /// Nil if the record had none.
    package let key: [UInt8]?
    /// The value of the header that names the key's schema.
    package let header: [UInt8]?

    package init(offset: Int64, timeMs: Int64, key: [UInt8]?, header: [UInt8]?) {
        self.offset = offset
        self.timeMs = timeMs
        self.key = key
        self.header = header
    }
}

/// In a response, `files` has the bytes of the keys and their headers. `runs` has four numbers for each key: its offset,
/// its time, and the two lengths, which are -1 for nil.
extension AskLakeResponse {
    /// Creates a page of keys; the next one begins at `nextOffset`.
    package init(_ keys: [LakeOnlyKey], nextOffset: Int64) {
        self.init()
        var page: Partitions = .init(nextOffset: nextOffset)
        for each in keys {
            page.runs += [each.offset, each.timeMs]
            for bytes in [each.key, each.header] {
                page.runs.append(Int64(bytes?.count ?? -1))
                files += bytes ?? []
            }
        }
        partitions = [page]
    }

    /// The keys of such a page.
    package var retiredKeys: [LakeOnlyKey] {
        let numbers: [Int64] = partitions.first?.runs ?? []
        var rest: ArraySlice<UInt8> = files[...]
        func take(_ count: Int64) -> [UInt8]? {
            guard count >= 0 else { return nil }
            defer { rest = rest.dropFirst(Int(count)) }
            return Array(rest.prefix(Int(count)))
        }
        return stride(from: 0, to: numbers.count - 3, by: 4).map {
            LakeOnlyKey(
                offset: numbers[$0], timeMs: numbers[$0 + 1], key: take(numbers[$0 + 2]),
                header: take(numbers[$0 + 3]))
        }
    }
}
