import Administration
internal import ArgumentParser
import ClusterMetadata
import Commands
import KafkaClient
import KafkaProtocol
import Security
import Syscalls

/// How planned moves are carried out.
struct MoveOptions: ParsableArguments {
    @Flag(help: "Wait until the partitions have moved.")
    var wait = false

    @Option(
        help: ArgumentHelp(
            "Move at most this many partitions at a time, and wait for them.", valueName: "count"))
    var atOnce: Int?

    @Option(
        help: ArgumentHelp(
            "Let each broker copy at most this much a second, such as 50MB, and wait for the moves.",
            valueName: "bytes"),
        transform: ByteCount.rate)
    var throttle: Int?

    /// Whether the command ends only when the partitions have moved.
    var isAwaited: Bool { wait || atOnce != nil || throttle != nil }

    func validate() throws {
        guard atOnce.map({ $0 > 0 }) ?? true else {
            throw ValidationError("--at-once must be at least 1.")
        }
    }

    /// Warns if moves to brokers that the user has named would fill their disks.
    ///
    /// The moves go ahead as in Apache Kafka, also for a user who may not see the disks. A broker that does not answer
    /// may be the reason for the moves, so it is not waited for long.
    static func warnOfFullDisks(_ replicas: [PartitionName: [Int32]?], _ options: ClientOptions) {
        let layout: ClusterLayout? = try? ClusterLayout.before(
            [], by: options.client(maxTimeoutMs: 3000), needsAll: false)
        guard let short = layout?.overdrawn(by: replicas), !short.isEmpty else { return }
        Notice.print(
            "warning: \(DiskRoom.shortage(on: short)) for these moves; a full disk stops writes")
    }

    /// Starts the moves, and waits for them if that is asked for.
    ///
    /// Moves that are done or under way already count as started, so that an interrupted run can be repeated.
    /// `isWanted` fails if no more moves may begin.
    func start(
        _ replicas: [PartitionName: [Int32]?], by client: KafkaClient,
        while isWanted: () throws -> Void = {}
    ) throws -> [PartitionOutcome] {
        guard isAwaited else { return try client.reassign(replicas) }
        guard let throttle, !replicas.isEmpty else {
            return try complete(replicas, by: client, isWanted)
        }
        let settings = MoveThrottle(client: client)
        let earlier: EarlierRates = try settings.earlierRates(for: replicas)
        if let rates = earlier.text {
            Notice.print(
                "\(rates); these rates return at the end, unless this command is interrupted or other throttled moves go on"
            )
        }
        let rounds = try settings.rounds(of: replicas)
        var outcomes: [PartitionOutcome] = []
        for (index, round) in rounds.enumerated() {
            var brokers: Set<Int32> = []
            do {
                brokers = try settings.limit(round, to: Int64(throttle))
                if index == 0 {
                    Notice.print(
                        "if this command is interrupted, the throttle stays until `strom topic reassign TOPIC --cancel`"
                    )
                }
                if rounds.count > 1 { Notice.print("round \(index + 1) of \(rounds.count)") }
                outcomes += try complete(round, by: client, isWanted)
            } catch {
                try? settings.release(round.keys, limited: brokers, restoring: earlier)
                throw error
            }
            try settings.release(round.keys, limited: brokers, restoring: earlier)
        }
        return outcomes
    }

    /// Cancels moves, and removes their throttle.
    func cancel(_ replicas: [PartitionName: [Int32]?], by client: KafkaClient) throws
        -> [PartitionOutcome]
    {
        let outcomes = try client.reassign(replicas)
        do {
            try MoveThrottle(client: client).release(replicas.keys)
        } catch let error as ClientError {
            Notice.print("a throttle may remain: \(error.message)")
        }
        return outcomes
    }

    private func complete(
        _ replicas: [PartitionName: [Int32]?], by client: KafkaClient, _ isWanted: () throws -> Void
    ) throws
        -> [PartitionOutcome]
    {
        var rest = replicas.keys.sorted()[...]
        var outcomes: [PartitionOutcome] = []
        var reported: Int?
        let wait = client.wait()
        while true {
            var moving = try client.moves().filter { replicas[$0.name] != nil }
            let next = rest.prefix(max(0, (atOnce ?? .max) - moving.count))
            rest = rest.dropFirst(next.count)
            if !next.isEmpty {
                try isWanted()
                outcomes += try client.reassign(
                    Dictionary(uniqueKeysWithValues: next.map { ($0, replicas[$0] ?? nil) }))
                moving = try client.moves().filter { replicas[$0.name] != nil }
            }
            let left = rest.count + moving.count
            if left != reported, left > 0 {
                Notice.print("\(Count.of(left, "partition")) of \(replicas.count) left")
            }
            reported = left
            guard left > 0 else { return outcomes }
            guard let first = moving.first else { continue }
            try wait.pause(
                for: first.cause(by: client),
                advice:
                    "The moves that have begun go on, with their throttle. Repeat the command to "
                    + "wait for them, or end them with `strom topic reassign TOPIC --cancel`.")
        }
    }
}

/// The options of commands that plan moves by themselves.
struct PlanOptions: ParsableArguments {
    @Flag(help: "Move the partitions.")
    var execute = false

    @Flag(help: "Print the plan as a file for `strom topic reassign --from-file`.")
    var export = false

    @OptionGroup var moves: MoveOptions

    @OptionGroup var dryRun: DryRun

    func validate() throws {
        guard execute || !moves.isAwaited else {
            throw ValidationError("--wait, --at-once and --throttle need --execute.")
        }
        guard !execute || !export else {
            throw ValidationError("--export and --execute cannot be used together.")
        }
    }

    /// Shows a plan, or carries it out.
    func run(_ plan: MovePlan, by client: KafkaClient, asJSON: Bool) throws {
        guard !export else { return try Output.print(plan.file) }
        if dryRun.isOn, !plan.steps.isEmpty { try client.require(onCluster: .alter) }
        guard execute, !dryRun.isOn, !plan.steps.isEmpty else {
            guard !asJSON else { return try Output.print(plan.json) }
            let advice =
                plan.steps.isEmpty || plan.isUnderWay
                ? []
                : [
                    "nothing has moved yet; --execute\(dryRun.isOn ? " without --dry-run" : "") moves them"
                ]
            return try Output.print(plan.lines + advice)
        }
        guard !plan.isUnderWay else {
            throw Failure(
                "partitions are moving: the balancer carries out this plan",
                advice: "A higher strom.balance.bytes.per.second makes it faster.")
        }
        if !asJSON { try Output.print(plan.lines) }
        let outcomes = try moves.start(
            Dictionary(uniqueKeysWithValues: plan.steps.map { ($0.partition, $0.to) }), by: client)
        try PartitionOutcome.report(
            outcomes, done: moves.isAwaited ? "moved" : "started",
            unneeded: .noReassignmentInProgress, because: "not moving", nothing: "nothing to do",
            asJSON: asJSON)
    }
}
