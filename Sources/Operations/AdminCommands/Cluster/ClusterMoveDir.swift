import Administration
internal import ArgumentParser
import Commands
import KafkaClient
import KafkaProtocol
import Security

/// `strom cluster move-dir`.
struct ClusterMoveDir: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "move-dir",
        abstract: "Move partitions to another data directory of their broker.",
        discussion: """
            Clients can use the partitions meanwhile. `strom cluster log-dirs` shows
            the data directories. replica.alter.log.dirs.io.max.bytes.per.second
            limits the rate.

            EXAMPLES
              strom cluster move-dir orders:0,3 --broker 1 --to /mnt/disk2
              strom cluster move-dir orders --broker 1 --to /mnt/disk2 --wait
            """)

    @Argument(
        help: ArgumentHelp("Topics, or some of their partitions.", valueName: "topic[:n,n]"))
    var partitions: [TopicSelection]

    @Option(help: ArgumentHelp("The broker with the data directory.", valueName: "id"))
    var broker: Int32

    @Option(help: ArgumentHelp("The data directory, as in log.dirs.", valueName: "path"))
    var to: String

    @Flag(help: "Wait until the partitions have moved.")
    var wait = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        let named = try partitions.flatMap { try $0.places(by: client) }
        let outcomes =
            try dryRun.isOn ? preview(named, by: client) : client.move(named, to: to, on: broker)
        let moving = Set(
            outcomes.filter { $0.code == .none }.map { PartitionName($0.topic, $0.partition) })
        if wait, !dryRun.isOn { try complete(moving, by: client) }
        try PartitionOutcome.report(
            outcomes, done: dryRun.words(wait || dryRun.isOn ? "moved" : "started"),
            unneeded: .none, because: "",
            nothing: "nothing to do", asJSON: options.json)
    }

    /// What the broker would answer, as far as its directories tell.
    private func preview(_ partitions: [PartitionName], by client: KafkaClient) throws
        -> [PartitionOutcome]
    {
        try client.require(onCluster: .alter)
        let directories: [LogDirectory] = try client.logDirectories(of: [broker])
        let held: Set<PartitionName> = Set(directories.flatMap(\.replicas).map(\.partition))
        let refusal: ErrorCode =
            directories.first { $0.path == to }.map {
                $0.isCordoned ? .invalidReplicaAssignment : $0.error
            } ?? .logDirNotFound
        return partitions.map {
            PartitionOutcome(expecting: held.contains($0) ? refusal : .replicaNotAvailable, for: $0)
        }
    }

    private func complete(_ partitions: Set<PartitionName>, by client: KafkaClient) throws {
        let wait = client.wait()
        while true {
            let present = try client.logDirectories(of: [broker]).filter { $0.path == to }
                .flatMap(\.replicas).filter { !$0.isFuture }.map(\.partition)
            let rest = partitions.subtracting(present)
            guard let first = rest.min() else { return }
            try wait.pause(
                for: "broker \(broker) to move \(Count.of(rest.count, "partition")) to \(to); "
                    + "the first is \(first)",
                advice: "The moves go on; `strom cluster log-dirs` shows them.")
        }
    }
}
