import Administration
import KafkaClient

extension GroupReport {
    /// For people.
    var lines: [String] {
        var lines = [
            "group        \(group.id)", "type         \(group.type)",
            "state        \(group.state)",
        ]
        if !group.assignor.isEmpty { lines.append("assignor     \(group.assignor)") }
        if let epoch = group.epoch { lines.append("epoch        \(epoch)") }
        lines.append("coordinator  \(group.coordinator)")
        if let records {
            let seconds = milliseconds.map { ", \(PartitionLag.seconds($0)) seconds" } ?? ""
            lines.append("lag          \(records) records\(seconds)")
        }
        return lines + partitionLines + memberLines
    }

    private var partitionLines: [String] {
        guard !partitions.isEmpty else { return ["no committed offsets"] }
        let owners = Self.owners(group)
        var table = Table(
            "TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "SECONDS", "MEMBER")
        for lag in partitions {
            let owner = owners[PartitionName(lag.topic, lag.partition)]
            let cells = lag.cells
            table.add(
                lag.topic, "\(lag.partition)", cells[0], cells[1], cells[2], cells[3],
                owner ?? "-")
        }
        return table.lines
    }

    private var memberLines: [String] {
        guard !group.members.isEmpty else { return ["no members"] }
        var table = Table("MEMBER", "INSTANCE", "CLIENT", "HOST", "PARTITIONS")
        for member in group.members {
            table.add(
                member.id, member.instanceID ?? "-", member.clientID.orDash, member.host.orDash,
                Self.text(member.assignment).orDash)
        }
        return table.lines
    }

    /// Such as `orders:0,1 returns:2`.
    private static func text(_ assignment: [GroupPartitions]) -> String {
        assignment.map { topic in
            "\(topic.topic):" + topic.partitions.map(String.init).joined(separator: ",")
        }.joined(separator: " ")
    }
}
