import Commands
internal import Encoding
import KafkaMessages

/// How commands show the keys that have a row in one partition, and a newer record in another.
extension AskLakeResponse.Findings {
    func splitKeyLines(of table: String) -> [String] {
        let rest: Int64 = splitKeyCount - Int64(splitKeys.count)
        return splitKeys.map {
            "\(table): the key \"\($0.text)\" has an old row in partition \($0.partition) at offset "
                + "\($0.offset), and a newer record in partition \($0.newerPartition)"
        } + (rest > 0 ? ["\(table): and \(rest) more"] : [])
    }

    var splitKeyMembers: [(String, JSON)] {
        let keys: [JSON] = splitKeys.map {
            .object([
                ("key", .string($0.text)), ("keyBase64", .string(Base64.text($0.key))),
                ("partition", JSON($0.partition)), ("offset", .int($0.offset)),
                ("newerPartition", JSON($0.newerPartition)),
            ])
        }
        return [("splitKeyCount", .int(splitKeyCount)), ("splitKeys", .array(keys))]
    }
}

extension AskLakeResponse.Findings.SplitKeys {
    fileprivate var text: String { String(decoding: key.printable, as: UTF8.self).printableLine }
}
