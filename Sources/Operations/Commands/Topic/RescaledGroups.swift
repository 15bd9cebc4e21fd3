import Administration
import Encoding
import KafkaClient
import Syscalls
import Telemetry

/// The groups that read a topic which is to be rescaled.
struct RescaledGroups {
    let topic: String
    let client: KafkaClient

    /// A group has caught up if it reaches the topic's end of a moment ago within this time: two automatic commits.
    private static let maxLagMs: Int64 = 10_000

    /// Returns a warning for each group that is behind, and that no rebalance can give the new partitions.
    func warnings() throws -> [String] {
        let poll: BrokerPoll = try BrokerPoll(client, topics: [topic])
        return try GroupSummary.all(reading: topic, by: poll).filter {
            try $0.isEmpty && !$0.unreadPartitions(of: topic, by: poll).isEmpty
        }.map {
            "warning: group \($0.listing.id) is behind and has no members; if its consumers assign their partitions themselves, "
                + "they must add the new ones to get the rest of the moved keys"
        }
    }

    /// Returns a warning for each group that had no offset to pass on at the switch, which was after this time.
    func warnings(ofSwitchAfter time: Timestamp) throws -> [String] {
        let options: String =
            " --topic \(topic.shellWord) --to-time \(time.iso8601) --create --execute"
        return GroupSummary.all(reading: nil, by: try BrokerPoll(client, topics: [topic]))
            .filter { $0.readsWithoutOffset(topic) }.map {
                "warning: group \($0.listing.id) has committed no offset, so with auto.offset.reset=latest it skips the records that arrive until it has rebalanced; "
                    + "to get them, stop it and run `\(commandLine("group reset", $0.listing.id, options: options))`"
            }
    }

    /// Returns when a group has caught up.
    func wait(for group: String) throws {
        var unread: [PartitionLag] = try unreadPartitions(of: group)
        if !unread.isEmpty { Notice.print("waiting for group \(group), which is behind") }
        while !unread.isEmpty {
            let begun: Instant = .now()
            let ends: [Int32: Int64] = Dictionary(
                unread.map { ($0.partition, $0.end ?? .max) }, uniquingKeysWith: max)
            func isBehind(_ lag: PartitionLag) -> Bool {
                lag.committed ?? 0 < ends[lag.partition] ?? 0
            }
            var isLate: Bool = false
            while unread.contains(where: isBehind), !isLate {
                Thread.sleep(milliseconds: 200)
                unread = try unreadPartitions(of: group)
                isLate = Instant.now().milliseconds(since: begun) > Self.maxLagMs
            }
            if !isLate { return }
        }
    }

    private func unreadPartitions(of name: String) throws -> [PartitionLag] {
        let poll: BrokerPoll = try BrokerPoll(client, topics: [topic])
        guard
            let group = GroupSummary.all(reading: topic, by: poll).first(where: {
                $0.listing.id == name
            })
        else {
            throw Failure(
                "no committed offset of group \(name) in topic \(topic) is known",
                advice: "Check the name with `strom group list`.")
        }
        return try group.unreadPartitions(of: topic, by: poll)
    }
}
