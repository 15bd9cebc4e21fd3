import Administration
import Commands
import KafkaClient

/// kafka-consumer-groups.
extension KafkaOutput {
    /// `--list`: the names of the groups of consumers, or a table if `--type` or `--state` is given.
    static func lines(of groups: [GroupListing], withType: Bool, withState: Bool) -> [String] {
        let groups = groups.filter { $0.protocolType.isEmpty || $0.protocolType == "consumer" }
        guard withType || withState else { return groups.map(\.id) }
        func row(_ group: String, _ type: String, _ state: String) -> [String] {
            [group] + (withType ? [type] : []) + (withState ? [state] : [])
        }
        var table = Table(row("GROUP", "TYPE", "STATE"))
        for group in groups {
            let type = group.type.prefix(1).uppercased() + group.type.dropFirst()
            table.add(row(group.id, type, group.state))
        }
        return table.lines
    }

    /// `--describe`: a row for each partition.
    static func offsets(of report: GroupReport) -> [String] {
        guard !report.partitions.isEmpty else { return [] }
        var table = Table(
            "GROUP", "TOPIC", "PARTITION", "CURRENT-OFFSET", "LOG-END-OFFSET", "LAG", "CONSUMER-ID",
            "HOST", "CLIENT-ID")
        for lag in report.partitions {
            let owner = report.group.members.first { member in
                member.assignment.contains {
                    $0.topic == lag.topic && $0.partitions.contains(lag.partition)
                }
            }
            // Kafka's lag counts deleted records too.
            let behind = lag.committed.flatMap { committed in lag.end.map { "\($0 - committed)" } }
            table.add(
                [report.group.id, lag.topic, "\(lag.partition)"] + lag.cells[..<2] + [behind ?? "-"]
                    + (owner.map { [$0.id, "/" + $0.host, $0.clientID] } ?? ["-", "-", "-"]))
        }
        return [""] + table.lines
    }

    /// `--describe --members`.
    static func members(of group: GroupDescription) -> [String] {
        guard !group.members.isEmpty else { return [] }
        let hasInstances = group.members.contains { $0.instanceID != nil }
        var table = Table(
            ["GROUP", "CONSUMER-ID"] + (hasInstances ? ["GROUP-INSTANCE-ID"] : [])
                + ["HOST", "CLIENT-ID", "#PARTITIONS"])
        for member in group.members {
            let count = member.assignment.reduce(0) { $0 + $1.partitions.count }
            table.add(
                [group.id, member.id] + (hasInstances ? [member.instanceID ?? "-"] : [])
                    + ["/" + member.host, member.clientID, "\(count)"])
        }
        return [""] + table.lines
    }

    /// `--describe --state`; `address` is that of the coordinator.
    static func state(of group: GroupDescription, at address: String) -> [String] {
        var table = Table("GROUP", "COORDINATOR (ID)", "ASSIGNMENT-STRATEGY", "STATE", "#MEMBERS")
        table.add(
            group.id, "\(address)  (\(group.coordinator))", group.assignor.orDash, group.state,
            "\(group.members.count)")
        return [""] + table.lines
    }
}
