package import Encoding
package import KafkaClient
import KafkaMessages
package import KafkaProtocol
package import ServiceMessages

extension FoundKey {
    /// The key's older records in other partitions; nil if only one partition has the key.
    package var others: JSON? {
        guard hits.count > 1 else { return nil }
        return .array(
            hits.dropFirst().map {
                .object([
                    ("partition", JSON($0.partition)), ("offset", JSON($0.offset)),
                    ("timestamp", JSON($0.timestamp)), ("deleted", .bool($0.body.isEmpty)),
                ])
            })
    }

    /// Calls `look` with the key's current record, its position and its partition, if the key has such a record.
    package func show(_ look: (borrowing Record, RecordPosition, Int32) throws -> Void) throws {
        guard let hit = current else { return }
        let place = RecordPosition(
            offset: Offset(rawValue: hit.offset), timestamp: hit.timestamp, hasAppendTime: false,
            leaderEpoch: .none)
        guard
            try Record.show(
                key: hit.key ?? key, body: hit.body, to: { try look($0, place, hit.partition) })
        else {
            throw ClientError.refused(
                .corruptMessage, subject: "partition \(hit.partition)", message: nil)
        }
    }
}
