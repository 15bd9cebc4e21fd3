import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security
import Syscalls
import UserInput

/// The replica that `strom topic elect --leader` names.
enum LeaderChoice: ExpressibleByArgument, Equatable {
    case broker(Int32)
    /// The in-sync replica after the leader.
    case next

    init?(argument: String) {
        guard let choice = argument == "next" ? .next : Int32(argument).map(Self.broker) else {
            return nil
        }
        self = choice
    }
}

/// Gives partitions another leader: it makes that replica the preferred one, and elects it.
struct LeaderMove {
    private let choice: LeaderChoice
    private let client: KafkaClient
    private let wait: Wait

    private static let pollMs: Int64 = 10

    init(to choice: LeaderChoice, by client: KafkaClient, within timeout: LengthOfTime) {
        self.choice = choice
        self.client = client
        wait = Wait(limitMs: timeout.milliseconds) { Notice.print($0) }
    }

    /// Moves the leaders, and returns when every broker that answers names the new ones.
    func run(_ partitions: [PartitionName], _ dryRun: DryRun, asJSON: Bool) throws {
        try client.require(onCluster: .alter)
        if let moving = try client.moves().first(where: { partitions.contains($0.name) }) {
            throw Failure(
                "\(moving.name) is moving to other brokers",
                advice: "Wait for that, or cancel it with `strom topic reassign --cancel`.")
        }
        var orders: [PartitionName: [Int32]] = [:]
        for partition in partitions { orders[partition] = try order(of: partition) }
        let leaders: [(PartitionName, Int32)] = orders.map { ($0, $1[0]) }.sorted { $0.0 < $1.0 }
        if !dryRun.isOn {
            try require(client.reassign(orders.mapValues { $0 }, keepingReplicationFactor: true))
            try require(client.electLeaders(of: Array(orders.keys), unclean: false))
            for broker in try client.answeringBrokers() { try awaitNews(of: leaders, at: broker) }
        }
        let result: String = dryRun.words("elected")
        guard !asJSON else {
            return try Output.print(
                .array(
                    leaders.map {
                        PartitionOutcome(expecting: .none, for: $0).json(result)
                            .with([("leader", JSON($1))])
                    }))
        }
        try Output.print(leaders.map { "\($0): broker \($1) \(result)" })
    }

    /// The replicas of a partition, turned so that the chosen one is first; it waits until that is in sync.
    private func order(of name: PartitionName) throws -> [Int32] {
        while true {
            let topic: MetadataResponse.Topics = try client.topic(name.topic, fresh: true)
            guard let partition = topic.partitions.first(where: { $0.partitionIndex == name.index })
            else { throw Failure("partition \(name) does not exist") }
            let replicas: [Int32] = partition.replicaNodes
            let leader: Int = replicas.firstIndex(of: partition.leaderId) ?? 0
            let candidates: [Int] = replicas.indices.map { ($0 + leader) % replicas.count }.filter {
                choice == .next
                    ? replicas[$0] != partition.leaderId : choice == .broker(replicas[$0])
            }
            guard !candidates.isEmpty else {
                throw Failure(
                    "\(name) has no such replica; its replicas are \(replicas.commaSeparated)",
                    advice: "`strom topic reassign` gives it others.")
            }
            if let first = candidates.first(where: { partition.isrNodes.contains(replicas[$0]) }) {
                return Array(replicas[first...] + replicas[..<first])
            }
            try wait.pause(
                for: "the replica of \(name) to be in sync",
                advice: "`strom cluster status` shows whether its broker runs.",
                atMostMs: Self.pollMs)
        }
    }

    private func require(_ outcomes: [PartitionOutcome]) throws(ClientError) {
        for outcome in outcomes where outcome.code != .electionNotNeeded {
            try client.check(
                outcome.code.rawValue, "\(outcome.topic):\(outcome.partition)", outcome.message)
        }
    }

    private func awaitNews(
        of leaders: [(PartitionName, Int32)], at broker: (id: Int32, probe: NodeProbe)
    ) throws {
        var request: MetadataRequest = .init(allowAutoTopicCreation: false)
        request.topics = Set(leaders.map(\.0.topic)).map { name in
            MetadataRequest.Topics(name: name)
        }
        while let topics = try? broker.probe.ask(request).topics {
            let isKnown: Bool = leaders.allSatisfy { name, leader in
                topics.filter { $0.name == name.topic }.flatMap(\.partitions).contains {
                    $0.partitionIndex == name.index && $0.leaderId == leader
                }
            }
            if isKnown { return }
            try wait.pause(
                for: "broker \(broker.id) to learn of the election",
                advice: "`strom cluster status` shows whether it follows the metadata.",
                atMostMs: Self.pollMs)
        }
    }
}
