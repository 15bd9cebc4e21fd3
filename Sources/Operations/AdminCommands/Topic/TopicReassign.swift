import Administration
internal import ArgumentParser
import ClusterMetadata
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security
import ServiceMessages
import Syscalls

/// `strom topic reassign`.
struct TopicReassign: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reassign",
        abstract: "Move partitions to other brokers, or show moves in progress.",
        discussion: """
            Without partitions it shows the moves in progress. The first broker of --to
            is the preferred leader; `strom topic elect` makes it the leader. --replicas
            chooses the brokers: in other racks, and with the emptiest disks. A merged
            table takes its input with it.

            EXAMPLES
              strom topic reassign
              strom topic reassign orders:0,3 --to 2,3,1
              strom topic reassign orders payments --replicas 3 --dry-run
              strom topic reassign orders --cancel
              strom topic reassign orders --replicas 3 --export > moves.json
              strom topic reassign --from-file moves.json --at-once 5 --throttle 50MB

            A run that was interrupted can be repeated with the same file.

            The file has the format of kafka-reassign-partitions; log_dirs is optional:
              {"version": 1, "partitions": [{"topic": "orders", "partition": 0,
                "replicas": [2, 3], "log_dirs": ["any", "/mnt/disk2"]}]}
            """)

    @Argument(
        help: ArgumentHelp("Topics, or some of their partitions.", valueName: "topic[:n,n]"))
    var partitions: [TopicSelection] = []

    @Option(help: ArgumentHelp("The IDs of the brokers to move them to.", valueName: "id,id"))
    var to: BrokerList?

    @Option(
        help: ArgumentHelp("Give each partition this many replicas.", valueName: "count"))
    var replicas: Int?

    @Option(help: ArgumentHelp("Read partitions and brokers from this file.", valueName: "file"))
    var fromFile: FilePath?

    @Flag(help: "Cancel the moves and their throttle, and leave the partitions where they were.")
    var cancel = false

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @Flag(help: "Only print what would move, as a file for --from-file.")
    var export = false

    @Flag(help: ArgumentHelp("Only show moves in progress.", visibility: .hidden))
    var list = false

    @OptionGroup var moves: MoveOptions

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard partitions.isEmpty || fromFile == nil else {
            throw ValidationError("--from-file names the partitions.")
        }
        let targets = [to != nil, replicas != nil, cancel].count(where: \.self)
        guard fromFile != nil || partitions.isEmpty == (targets == 0) else {
            throw ValidationError(
                "Name the partitions and use --to ID,ID or --replicas COUNT or --cancel.")
        }
        guard targets <= 1, fromFile == nil || (to == nil && replicas == nil) else {
            throw ValidationError(
                "Only one of --to, --replicas, --cancel and --from-file can be used.")
        }
        guard replicas.map({ $0 > 0 }) ?? true else {
            throw ValidationError("--replicas must be at least 1.")
        }
        guard moves.throttle == nil || (!cancel && (targets > 0 || fromFile != nil)) else {
            throw ValidationError(
                "--throttle needs --to, --replicas or --from-file, without --cancel.")
        }
        guard !cancel || !export else {
            throw ValidationError("--cancel has no plan to show.")
        }
    }

    func run() throws {
        let client = try options.client()
        guard !list, !partitions.isEmpty || fromFile != nil else {
            return try show(client.moves())
        }
        let entries: [PartitionsFile.Entry] =
            try fromFile.map {
                try PartitionsFile.entries(of: $0, reading: PartitionsFile.planMembers) {
                    entry throws(Failure) in
                    // A file of another kind ends at its first entry.
                    if !cancel { _ = try entry.replicas() }
                    return entry
                }
            } ?? []
        let targets = try targets(of: entries, by: client)
        let directories: DirectoryMoves = try DirectoryMoves(entries, by: client)
        if replicas == nil, !cancel { MoveOptions.warnOfFullDisks(targets, options) }
        if dryRun.isOn, !export { try client.require(onCluster: .alter) }
        if !export { try consent.obtain(dryRun) { try losses(of: targets, by: client) } }
        if cancel, dryRun.isOn {
            let moving: Set<PartitionName> = Set(try client.moves().map(\.name))
            return try PartitionOutcome.report(
                targets.keys.map {
                    PartitionOutcome(
                        expecting: moving.contains($0) ? .none : .noReassignmentInProgress, for: $0)
                }, done: dryRun.words("cancelled"), unneeded: .noReassignmentInProgress,
                because: "not moving", nothing: "nothing to do", asJSON: options.json)
        }
        guard !dryRun.isOn, !export else {
            var plan = MovePlan(try ClusterLayout.present(by: client).moving(targets))
            directories.add(to: &plan, of: targets)
            if export { return try Output.print(plan.file) }
            return try options.json ? Output.print(plan.json) : Output.print(plan.lines)
        }
        if cancel { try directories.cancel() }
        try PartitionOutcome.report(
            cancel ? moves.cancel(targets, by: client) : start(targets, directories, by: client),
            done: cancel ? "cancelled" : moves.isAwaited ? "moved" : "started",
            unneeded: .noReassignmentInProgress, because: "not moving", nothing: "nothing to do",
            asJSON: options.json)
    }

    /// The topics of which a partition is to have fewer replicas.
    private func losses(of targets: [PartitionName: [Int32]?], by client: KafkaClient) throws
        -> [Loss]
    {
        let adding: [PartitionName: Int] = Dictionary(
            try client.moves().map { ($0.name, $0.adding.count) }
        ) { $1 }
        let changes: [LossSurvey.Change] = try client.metadata(of: nil).topics.filter { topic in
            topic.partitions.contains { partition in
                let name: PartitionName = .init(topic.name ?? "", partition.partitionIndex)
                let count: Int = partition.replicaNodes.count - adding[name, default: 0]
                return (targets[name] ?? nil)?.count ?? count < count
            }
        }.map { .removeReplicas(topic: $0.name ?? "") }
        return Array(try LossSurvey(by: client).losses(of: changes).joined())
    }

    private func start(
        _ targets: [PartitionName: [Int32]?], _ directories: DirectoryMoves, by client: KafkaClient
    ) throws -> [PartitionOutcome] {
        if moves.throttle != nil, !directories.isEmpty {
            Notice.print(
                "warning: --throttle does not limit the moves to log_dirs; "
                    + "the brokers' \(MoveThrottle.directoryRate) does")
        }
        try directories.announce()
        let outcomes: [PartitionOutcome] = try moves.start(targets, by: client)
        try directories.start(after: outcomes, isAwaited: moves.isAwaited)
        return outcomes
    }

    /// The new replicas of each partition; nil to cancel a move.
    private func targets(of entries: [PartitionsFile.Entry], by client: KafkaClient) throws
        -> [PartitionName: [Int32]?]
    {
        var named = try partitions.flatMap { try $0.places(by: client) }
        for name in Set(named.map(\.topic)).sorted() {
            let topic: MetadataResponse.Topics = try client.topic(name)
            if topic.isMerged {
                let inputs = named.filter { $0.topic == name }.map {
                    PartitionName(topic.writtenName, $0.index)
                }
                named += Set(inputs).subtracting(named).sorted()
            } else if !topic.partitioner.isEmpty, !cancel,
                (try? client.control(.describe, topic: name))?.targetCount ?? 0 > 0
            {
                Notice.print(
                    "warning: topic \(name) is being rescaled; repeat this afterwards for its new partitions"
                )
            }
        }
        if let count = self.replicas {
            let diskless: [PartitionName] = try client.disklessPartitions(
                on: client.cluster().brokers.map(\.brokerId))
            if count > 1, let topic = Set(diskless).intersection(named).min()?.topic {
                throw Failure("topic \(topic) is diskless, so it has exactly one replica")
            }
            return try ClusterLayout.present(by: client).replicated(named, times: count)
        }
        var replicas: [PartitionName: [Int32]?] = [:]
        for partition in named { replicas.updateValue(to?.ids, forKey: partition) }
        for entry in entries {
            replicas.updateValue(cancel ? nil : try entry.replicas(), forKey: entry.partition)
        }
        return replicas
    }

    private func show(_ moves: [Move]) throws {
        guard !options.json else { return try Output.print(.array(moves.map(\.json))) }
        guard !moves.isEmpty else { return try Output.print(["no partition is moving"]) }
        var table = Table("TOPIC", "PARTITION", "REPLICAS", "ADDING", "REMOVING")
        for move in moves {
            table.add(
                move.name.topic, "\(move.name.index)", move.replicas.commaSeparated.orDash,
                move.adding.commaSeparated.orDash, move.removing.commaSeparated.orDash)
        }
        try Output.print(table.lines)
    }

}

/// The IDs of brokers, written as `2,3,1`.
struct BrokerList: ExpressibleByArgument, Equatable {
    let ids: [Int32]

    init?(argument: String) {
        let numbers = argument.split(separator: ",", omittingEmptySubsequences: false)
            .map { Int32($0) }
        ids = numbers.compactMap { $0 }
        guard ids.count == numbers.count, ids.allSatisfy({ $0 >= 0 }) else { return nil }
    }
}
