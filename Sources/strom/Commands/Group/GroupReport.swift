import Encoding
import KafkaClient

/// What `strom group describe` shows of a group.
struct GroupReport {
    let group: GroupDescription
    let partitions: [PartitionLag]

    init(group: GroupDescription, partitions: [PartitionLag]) {
        self.group = group
        self.partitions = partitions
    }

    init(of name: String, by client: KafkaClient) throws(ClientError) {
        group = try client.describeGroup(name)
        var committed: [PartitionName: CommittedOffset] = [:]
        for offset in try client.committedOffsets(of: name) {
            committed[PartitionName(offset.topic, offset.partition)] = offset
        }
        var partitions: [PartitionLag] = []
        for partition in Set(committed.keys).union(Self.owners(group).keys).sorted() {
            partitions.append(
                try client.lag(
                    of: committed[partition], topic: partition.topic, partition: partition.index))
        }
        self.partitions = partitions
    }

    /// The member that each partition is assigned to.
    private static func owners(_ group: GroupDescription) -> [PartitionName: String] {
        var owners: [PartitionName: String] = [:]
        for member in group.members {
            for topic in member.assignment {
                for partition in topic.partitions {
                    owners[PartitionName(topic.topic, partition)] = member.id
                }
            }
        }
        return owners
    }

    /// The records of all partitions; nil if the group has committed no offset.
    private var records: Int64? {
        let known = partitions.compactMap(\.records)
        return known.isEmpty ? nil : known.reduce(0, +)
    }

    /// The lag of the partition that is furthest behind.
    private var milliseconds: Int64? { partitions.compactMap(\.milliseconds).max() }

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

    var json: JSON {
        let owners = Self.owners(group)
        return .object([
            ("group", .string(group.id)), ("type", .string(group.type)),
            ("state", .string(group.state)), ("protocol", .string(group.protocolType)),
            ("assignor", .string(group.assignor)),
            ("epoch", group.epoch.map { JSON($0) } ?? .null),
            ("coordinator", JSON(group.coordinator)),
            ("lag", records.map { JSON($0) } ?? .null),
            ("lagSeconds", milliseconds.map { .double(Double($0) / 1000) } ?? .null),
            (
                "partitions",
                .array(
                    partitions.map { lag in
                        let owner = owners[PartitionName(lag.topic, lag.partition)]
                        return .object(
                            lag.members + [
                                ("metadata", .string(lag.metadata)), ("member", JSON(owner)),
                            ])
                    })
            ),
            ("members", .array(group.members.map(json(of:)))),
        ])
    }

    private func json(of member: GroupDescription.Member) -> JSON {
        .object([
            ("member", .string(member.id)), ("instance", JSON(member.instanceID)),
            ("client", .string(member.clientID)), ("host", .string(member.host)),
            ("type", .string(member.type)),
            ("epoch", member.epoch.map { JSON($0) } ?? .null),
            (
                "assignment",
                .array(
                    member.assignment.map { topic in
                        .object([
                            ("topic", .string(topic.topic)),
                            ("partitions", .array(topic.partitions.map { JSON($0) })),
                        ])
                    })
            ),
        ])
    }
}
