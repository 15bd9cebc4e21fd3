import Administration
import Commands
import KafkaClient
import Syscalls
import Telemetry

extension GroupDescription {
    /// The name of the column with its offsets.
    var offsetHeading: String { isShare ? "START" : "COMMITTED" }
}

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
        if !partitions.isEmpty { lines.append("progress     \(progress.text)") }
        lines += progress.warnings.map { "warning      \($0)" }
        lines += throttled.map {
            "throttled    a quota holds back \($0.id) (user \($0.user), client \($0.clientID.orDash)) "
                + "at broker \($0.brokers.map(String.init).joined(separator: ", "))"
        }
        return lines + partitionLines + memberLines + taskLines + rebalanceLines
    }

    private var partitionLines: [String] {
        guard !partitions.isEmpty else { return ["no committed offsets"] }
        let owners = Self.owners(group)
        var table = Table(
            "TOPIC", "PARTITION", group.offsetHeading, "END", "LAG", "SECONDS", "MEMBER")
        for lag in partitions {
            let owner = owners[PartitionName(lag.topic, lag.partition)] ?? []
            let cells = lag.cells
            table.add(
                lag.topic, "\(lag.partition)", cells[0], cells[1], cells[2], cells[3],
                owner.count > 1 && group.isShare ? "\(owner.count) members" : owner.last ?? "-")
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

    private var taskLines: [String] {
        guard group.members.first?.tasks != nil else { return [] }
        var table = Table("MEMBER", "PROCESS", "ACTIVE", "STANDBY", "WARMUP")
        for member in group.members {
            guard let tasks = member.tasks else { continue }
            let lists = [tasks.active, tasks.standby, tasks.warmup]
            table.add([member.id, tasks.process] + lists.map { $0.joined(separator: ",").orDash })
        }
        return table.lines
    }

    private var rebalanceLines: [String] {
        guard let rebalances, !rebalances.isEmpty else { return [] }
        var table = Table("REBALANCE", "MEMBER", "CLIENT", "HOST", "CAUSE")
        for each in rebalances {
            table.add(
                Timestamp(rawValue: each.timeMs).iso8601, each.instanceID ?? each.memberID ?? "-",
                (each.clientID ?? "").orDash, (each.host ?? "").orDash,
                each.explanation + (each.reason.map { " (\($0))" } ?? ""))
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
