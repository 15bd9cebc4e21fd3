import Administration
internal import ArgumentParser
import ClusterMetadata
import Commands
import KafkaClient
import Syscalls

/// `strom topic reassign-partitions`: kafka-reassign-partitions, with the output that scripts read.
struct ReassignPartitions: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reassign-partitions",
        abstract: "Move partitions with the options and the output of Kafka's tool.",
        discussion: """
            It is also called kafka-reassign-partitions. Unlike `strom topic reassign` it
            never waits for a move, and a throttle stays until --verify finds no move left.

            EXAMPLES
              kafka-reassign-partitions --generate --broker-list 1,2,3 \\
                --topics-to-move-json-file topics.json
              kafka-reassign-partitions --execute --reassignment-json-file moves.json
              kafka-reassign-partitions --verify --reassignment-json-file moves.json

            The two files; log_dirs can be left out:
              {"version": 1, "topics": [{"topic": "orders"}]}
              {"version": 1, "partitions": [{"topic": "orders", "partition": 0,
                "replicas": [2, 3], "log_dirs": ["any", "/mnt/disk2"]}]}
            """)

    enum Action: EnumerableFlag {
        case generate, execute, verify, cancel, list

        static func help(for action: Action) -> ArgumentHelp? {
            switch action {
            case .generate: "Print the present replicas of topics, and a plan for --broker-list."
            case .execute: "Start the moves of a plan."
            case .verify: "Say which moves of a plan are complete."
            case .cancel: "Cancel the moves of a plan."
            case .list: "Show the moves in progress."
            }
        }
    }

    @Flag var action: Action

    @Option(
        name: [.long, .customLong("from-file")], help: ArgumentHelp("The plan.", valueName: "file"))
    var reassignmentJsonFile: FilePath?

    @Option(help: ArgumentHelp("The topics to make a plan for.", valueName: "file"))
    var topicsToMoveJsonFile: FilePath?

    @Option(help: ArgumentHelp("The brokers to make a plan for.", valueName: "id,id"))
    var brokerList: BrokerList?

    @Flag(help: "Make the plan without regard to racks.")
    var disableRackAware = false

    @Flag(help: "Start the moves although others are in progress, or change their throttle.")
    var additional = false

    @Flag(help: "Refuse moves that change the number of replicas.")
    var disallowReplicationFactorChange = false

    @Option(
        help: ArgumentHelp("Let each broker copy at most this much a second.", valueName: "bytes"),
        transform: Self.rate)
    var throttle: Int64?

    @Option(
        help: ArgumentHelp("The same between the directories of a broker.", valueName: "bytes"),
        transform: Self.rate)
    var replicaAlterLogDirsThrottle: Int64?

    @Flag(help: "With --verify and --cancel: do not remove throttles.")
    var preserveThrottles = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    /// Kafka's tool takes -1 for no throttle.
    private static func rate(_ text: String) throws -> Int64 {
        try Int64(text) ?? Int64(ByteCount.rate(text))
    }

    func validate() throws {
        guard !options.json else {
            throw ValidationError(
                "It prints what Kafka's tool prints; `strom topic reassign` has --json.")
        }
        let isPlanned = [.execute, .verify, .cancel].contains(action)
        guard !isPlanned || reassignmentJsonFile != nil else {
            throw ValidationError("--\(action) needs --reassignment-json-file.")
        }
        guard action != .generate || topicsToMoveJsonFile != nil && brokerList != nil else {
            throw ValidationError("--generate needs --topics-to-move-json-file and --broker-list.")
        }
        guard action == .execute || throttle ?? replicaAlterLogDirsThrottle == nil else {
            throw ValidationError("A throttle needs --execute.")
        }
    }

    func run() throws {
        // The command waits only for moves to begin, so the request timeout limits that wait too.
        options.givenTimeout = options.timeout
        let client = try options.client()
        if action == .generate, let topicsToMoveJsonFile, let brokerList {
            let topics = try PartitionsFile.topics(of: topicsToMoveJsonFile)
            return try Output.print(
                Reassignment.proposal(
                    for: topics, on: brokerList.ids, usingRacks: !disableRackAware, by: client))
        }
        guard action != .list, let reassignmentJsonFile else {
            return try Output.print(Reassignment.lines(of: client.moves()))
        }
        let plan = try Reassignment(reassignmentJsonFile, by: client)
        guard !dryRun.isOn else { return try preview(plan, by: client) }
        switch action {
        case .execute: try execute(plan, by: client)
        case .cancel:
            try plan.cancel()
            if !preserveThrottles { try plan.clearThrottles() }
        default: if try plan.verify(), !preserveThrottles { try plan.clearThrottles() }
        }
    }

    private func preview(_ plan: Reassignment, by client: KafkaClient) throws {
        switch action {
        case .execute:
            try Output.print(
                MovePlan(
                    try ClusterLayout.present(by: client).moving(plan.targets.mapValues { $0 })
                ).lines)
        case .cancel:
            let moving: [PartitionName] = try client.moves().map(\.name).filter {
                plan.targets[$0] != nil
            }
            try Output.print(moving.map { "\($0): \(dryRun.words("cancelled"))" })
        default: _ = try plan.verify()
        }
    }

    private func execute(_ plan: Reassignment, by client: KafkaClient) throws {
        guard try additional || client.moves().isEmpty else {
            throw Failure(
                "there is an existing partition assignment: other moves are in progress",
                advice: "--additional starts these too, or changes the throttle; --list shows them."
            )
        }
        MoveOptions.warnOfFullDisks(plan.targets, options)
        try plan.execute(
            throttle: throttle.flatMap { $0 < 0 ? nil : $0 },
            directoryThrottle: replicaAlterLogDirsThrottle.flatMap { $0 < 0 ? nil : $0 },
            keepingReplicationFactor: disallowReplicationFactorChange)
    }
}
