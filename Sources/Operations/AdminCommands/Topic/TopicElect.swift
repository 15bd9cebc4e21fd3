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

/// `strom topic elect`.
struct TopicElect: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "elect",
        abstract: "Make the preferred replica the leader of partitions.",
        discussion: """
            The preferred replica of a partition is the first in its list of replicas.
            --leader first makes another replica the preferred one. The command then
            returns when the brokers name the new leader.

            EXAMPLES
              strom topic elect
              strom topic elect orders payments:0,3
              strom topic elect orders:0 --leader 2
              strom topic elect orders:1 --unclean
              strom topic elect --from-file partitions.json

            The file has the format of kafka-leader-election:
              {"partitions": [{"topic": "orders", "partition": 0}]}
            """)

    @Argument(
        help: ArgumentHelp(
            "Topics, or some of their partitions. (default: all topics)",
            valueName: "topic[:n,n]"))
    var partitions: [TopicSelection] = []

    @Flag(
        help: "Elect any replica if a partition has no leader, even if records are lost.")
    var unclean = false

    @Option(
        help: ArgumentHelp(
            "The broker that is to lead, or next for the in-sync replica after the leader.",
            valueName: "id"))
    var leader: LeaderChoice?

    @Option(help: ArgumentHelp("Read the partitions from this file.", valueName: "file"))
    var fromFile: FilePath?

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard !unclean || !partitions.isEmpty || fromFile != nil else {
            throw ValidationError("Name the partitions that may lose records with --unclean.")
        }
        guard leader == nil || !unclean && (!partitions.isEmpty || fromFile != nil) else {
            throw ValidationError("--leader needs partitions, and cannot be used with --unclean.")
        }
    }

    func run() throws {
        if unclean { try options.announceCluster() }
        let client = try options.client()
        let named = try partitions.flatMap { try $0.places(by: client) }
        let listed =
            try fromFile.map { try PartitionsFile.entries(of: $0, reading: []) { $0.partition } }
            ?? []
        if let leader {
            return try LeaderMove(to: leader, by: client, within: options.timeout)
                .run(named + listed, dryRun, asJSON: options.json)
        }
        let chosen: [PartitionName]? = partitions.isEmpty && fromFile == nil ? nil : named + listed
        if unclean {
            try consent.obtain(dryRun) {
                try preview(chosen, by: client).filter { $0.code == .none }.map {
                    Loss(.uncleanElection, of: "\(PartitionName($0.topic, $0.partition))")
                }
            }
        }
        let outcomes =
            try dryRun.isOn
            ? preview(chosen, by: client) : client.electLeaders(of: chosen, unclean: unclean)
        try PartitionOutcome.report(
            outcomes, done: dryRun.words("elected"), unneeded: .electionNotNeeded,
            because: "already the leader",
            nothing: "nothing to do: the preferred replica leads every partition",
            asJSON: options.json)
    }

    /// What the controller would answer, as far as the metadata tells.
    private func preview(_ chosen: [PartitionName]?, by client: KafkaClient) throws
        -> [PartitionOutcome]
    {
        try client.require(onCluster: .alter)
        var codes: [PartitionName: ErrorCode] = [:]
        for topic in try client.metadata(of: nil).topics {
            for partition in topic.partitions {
                let live: [Int32] = partition.replicaNodes.filter {
                    !partition.offlineReplicas.contains($0)
                }
                let preferred: Int32 = partition.replicaNodes.first ?? -1
                codes[PartitionName(topic.name ?? "", partition.partitionIndex)] =
                    if unclean {
                        partition.leaderId >= 0
                            ? .electionNotNeeded
                            : live.isEmpty ? .eligibleLeadersNotAvailable : ErrorCode.none
                    } else if partition.leaderId == preferred {
                        .electionNotNeeded
                    } else {
                        live.contains(preferred) && partition.isrNodes.contains(preferred)
                            ? ErrorCode.none : .preferredLeaderNotAvailable
                    }
            }
        }
        return (chosen ?? codes.filter { $0.value != .electionNotNeeded }.map(\.key)).map {
            PartitionOutcome(expecting: codes[$0] ?? .unknownTopicOrPartition, for: $0)
        }
    }
}

extension PartitionOutcome {
    /// Prints the outcome for each partition.
    ///
    /// - Throws: a failure if a request was rejected for another reason than that it was not needed.
    static func report(
        _ outcomes: [PartitionOutcome], done: String, unneeded: ErrorCode, because reason: String,
        nothing: String, asJSON: Bool
    ) throws {
        let outcomes = outcomes.sorted { ($0.topic, $0.partition) < ($1.topic, $1.partition) }
        let words = outcomes.map { $0.words(done: done, unneeded: unneeded, because: reason) }
        if asJSON {
            try Output.print(.array(zip(outcomes, words).map { $0.json($1) }))
        } else if outcomes.isEmpty {
            try Output.print([nothing])
        } else {
            var table = Table("TOPIC", "PARTITION", "RESULT")
            for (outcome, words) in zip(outcomes, words) {
                table.add(outcome.topic, "\(outcome.partition)", words)
            }
            try Output.print(table.lines)
        }
        let refused = zip(outcomes, words).filter { $0.0.code != .none && $0.0.code != unneeded }
        guard let (first, words) = refused.first else { return }
        throw Failure(
            "\(refused.count) of \(outcomes.count) requests were rejected; the first, for "
                + "\(first.topic):\(first.partition): \(words)")
    }

}
