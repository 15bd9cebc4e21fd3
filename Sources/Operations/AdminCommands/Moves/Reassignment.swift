import Administration
import Commands
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// The plan in a file of kafka-reassign-partitions, and the steps of that tool.
///
/// Scripts read what it prints, so these lines are those of Kafka 4.2.
struct Reassignment {
    private let client: KafkaClient
    private let path: FilePath
    private(set) var targets: [PartitionName: [Int32]] = [:]
    private var directories: [ReplicaName: String] = [:]

    init(_ path: FilePath, by client: KafkaClient) throws(Failure) {
        self.client = client
        self.path = path
        _ = try PartitionsFile.entries(of: path, reading: PartitionsFile.planMembers) {
            entry throws(Failure) in
            targets[entry.partition] = try entry.replicas()
            for (broker, directory) in try entry.directories() {
                directories[ReplicaName(entry.partition, on: broker)] = directory
            }
        }
    }

    private var partitions: [PartitionName] { targets.keys.sorted() }
    private var topics: [String] { Set(targets.keys.map(\.topic)).sorted() }

    /// Prints the present replicas as a plan to return to, sets the throttles, and starts the moves.
    func execute(throttle: Int64?, directoryThrottle: Int64?, keepingReplicationFactor: Bool) throws
    {
        let present = try checkedReplicas()
        let rollback = Self.file(
            present, try ReplicaDirectories(of: present.flatMap(\.value), by: client))
        try Output.print([
            "Current partition replica assignment", "", rollback.text, "",
            "Save this to use as the --reassignment-json-file option during rollback",
        ])
        try limit(to: throttle, betweenDirectories: directoryThrottle)
        try Self.check(
            client.reassign(targets, keepingReplicationFactor: keepingReplicationFactor))
        try Output.print([
            "Successfully started partition \(Self.list("reassignment", partitions, after: " for"))"
        ])
        try startMoves(to: directories)
    }

    /// The present replicas; nothing begins unless all partitions and brokers of the plan exist.
    private func checkedReplicas() throws -> [PartitionName: [Int32]] {
        guard !targets.isEmpty else { throw Failure("\(path.text): \"partitions\" is empty") }
        let brokers = try client.cluster().brokers.map(\.brokerId)
        let present = try Self.replicas(of: topics, by: client).filter { targets[$0.key] != nil }
        for partition in partitions {
            guard present[partition] != nil else {
                throw Failure(
                    "\(path.text): the partition \(partition) does not exist",
                    advice: "`strom topic list --long` shows the topics with their partitions.")
            }
            if let unknown = targets[partition]?.first(where: { !brokers.contains($0) }) {
                throw Failure(
                    "\(path.text): unknown broker id \(unknown) among the replicas of \(partition)",
                    advice: "`strom cluster status` shows the brokers.")
            }
        }
        return present
    }

    private func limit(to rate: Int64?, betweenDirectories directoryRate: Int64?) throws {
        guard rate ?? directoryRate != nil else { return }
        try Output.print([
            "Warning: You must run --verify periodically, until the reassignment completes, to "
                + "ensure the throttle is removed."
        ])
        let throttle = MoveThrottle(client: client)
        if let rate {
            // The rate holds for the moves in progress too.
            let moving = try client.moves().map { ($0.name, $0.replicas) }
            _ = try throttle.limit(targets.merging(moving) { planned, _ in planned }, to: rate)
            try Output.print(["The inter-broker throttle limit was set to \(rate) B/s"])
        }
        if let directoryRate {
            try throttle.limitDirectories(
                of: Set(directories.keys.map(\.broker)), to: directoryRate)
            try Output.print([
                "The replica-alter-dir throttle limit was set to \(directoryRate) B/s"
            ])
        }
    }

    private func startMoves(to directories: [ReplicaName: String]) throws {
        for (replica, directory) in directories.sorted(by: { $0.key < $1.key }) {
            try replica.move(
                to: directory, by: client, advice: "Repeat the command with --additional.")
            try Output.print([
                "Successfully started moving log directory to \(directory) for replica "
                    + "\(replica.partition.dashed) with broker \(replica.broker) "
            ])
        }
    }

    /// Prints the state of each move.
    ///
    /// - Returns: whether nothing moves any more, also of other plans.
    func verify() throws -> Bool {
        let moving = Set(try client.moves().map(\.name))
        let present = try Self.replicas(of: topics, by: client)
        let states = partitions.map { partition in
            let now = present[partition] ?? []
            let target = targets[partition] ?? []
            return if moving.contains(partition) {
                "Reassignment of partition \(partition.dashed) is still in progress."
            } else if now == target {
                "Reassignment of partition \(partition.dashed) is completed."
            } else {
                "There is no active reassignment of partition \(partition.dashed), but replica set "
                    + "is \(now.commaSeparated) rather than \(target.commaSeparated)."
            }
        }
        try Output.print(["Status of partition reassignment:"] + states)
        let places = try ReplicaDirectories(of: directories.keys.map(\.broker), by: client)
        let moves = directories.sorted { $0.key < $1.key }
        try Output.print(moves.isEmpty ? [""] : moves.map { places.state(of: $0, movingTo: $1) })
        return moving.isEmpty && moves.allSatisfy { places.future[$0.key] == nil }
    }

    /// Cancels the moves that are in progress.
    func cancel() throws {
        let moving = try client.moves().map(\.name).filter { targets[$0] != nil }
        if moving.isEmpty {
            try Output.print(["None of the specified partition reassignments are active."])
        } else {
            try Self.check(
                client.reassign(Dictionary(uniqueKeysWithValues: moving.map { ($0, nil) })))
            try Output.print([
                "Successfully cancelled partition \(Self.list("reassignment", moving, after: " for:"))"
            ])
        }
        let places = try ReplicaDirectories(of: directories.keys.map(\.broker), by: client)
        let back = places.current.filter {
            directories[$0.key] != nil && places.future[$0.key] != nil
        }
        guard back.isEmpty else { return try startMoves(to: back) }
        try Output.print(["None of the specified partition moves are active."])
    }

    /// Removes the rates of all brokers, and the lists of the plan's topics.
    func clearThrottles() throws {
        let throttle = MoveThrottle(client: client)
        let brokers = try throttle.clearRates(including: targets.values.flatMap(\.self))
        try throttle.clearLists(of: topics)
        try Output.print([
            "Clearing broker-level throttles on \(Self.list("broker", brokers.map(String.init)))",
            "Clearing topic-level throttles on \(Self.list("topic", topics))",
        ])
    }

    /// What `--list` prints.
    static func lines(of moves: [Move]) -> [String] {
        guard !moves.isEmpty else { return ["No partition reassignments found."] }
        return ["Current partition reassignments:"]
            + moves.map { move in
                "\(move.name.dashed): replicas: \(move.replicas.commaSeparated)."
                    + (move.adding.isEmpty ? "" : " adding: \(move.adding.commaSeparated).")
                    + (move.removing.isEmpty ? "" : " removing: \(move.removing.commaSeparated).")
            }
    }

    /// The replicas of all partitions of the topics that exist.
    static func replicas(
        of topics: [String], by client: KafkaClient
    ) throws(ClientError) -> [PartitionName: [Int32]] {
        var replicas: [PartitionName: [Int32]] = [:]
        for topic in try client.metadata(of: topics).topics {
            let name = topic.name ?? ""
            let code = ErrorCode(rawValue: topic.errorCode)
            guard code == .none || code == .unknownTopicOrPartition else {
                throw .refused(code, subject: "topic \(name)", message: nil)
            }
            for partition in topic.partitions {
                replicas[PartitionName(name, partition.partitionIndex)] = partition.replicaNodes
            }
        }
        return replicas
    }

    private static func check(_ outcomes: [PartitionOutcome]) throws(Failure) {
        let refused = outcomes.filter { $0.code != .none && $0.code != .noReassignmentInProgress }
        for outcome in refused {
            Notice.print(
                "\(outcome.topic)-\(outcome.partition): \(outcome.message ?? "\(outcome.code)")")
        }
        guard refused.isEmpty else {
            throw Failure("\(refused.count) of \(outcomes.count) requests were rejected")
        }
    }

    /// Such as `brokers 1,2`.
    private static func list(_ noun: String, _ names: [String], after: String = "") -> String {
        "\(noun)\(names.count == 1 ? "" : "s")\(after) \(names.joined(separator: ","))"
    }

    private static func list(_ noun: String, _ names: [PartitionName], after: String) -> String {
        list(noun, names.map(\.dashed), after: after)
    }
}

extension PartitionName {
    /// As Kafka writes it: `orders-3`.
    var dashed: String { "\(topic)-\(index)" }
}
