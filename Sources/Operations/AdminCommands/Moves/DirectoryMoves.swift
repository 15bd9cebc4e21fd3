import Administration
import Commands
import KafkaClient
import KafkaProtocol
import Syscalls

/// The moves between data directories that the `log_dirs` of a plan ask of `strom topic reassign`.
struct DirectoryMoves {
    private let client: KafkaClient
    /// Where the replicas are before the command changes anything.
    private let before: ReplicaDirectories
    /// The directory of each replica that is not in it yet.
    private var targets: [ReplicaName: String] = [:]

    private static let advice: String = "Repeat the command to go on."

    /// Reads the directories of a plan, and fails if a broker lacks one.
    ///
    /// A broker that is down is left out with a warning, because it may be the reason for the other moves.
    init(_ entries: [PartitionsFile.Entry], by client: KafkaClient) throws {
        self.client = client
        let brokers: [Int32] = try entries.flatMap { try $0.directories().keys }
        before = try ReplicaDirectories(of: brokers, by: client)
        for broker in Set(brokers).sorted() where before.paths[broker] == nil {
            Notice.print("warning: broker \(broker) does not run, so its log_dirs are ignored")
        }
        for entry in entries {
            for (broker, given) in try entry.directories() {
                guard let paths = before.paths[broker] else { continue }
                guard let path = paths.first(where: { given == $0 || given == $0 + "/" }) else {
                    throw Failure(
                        "\(entry.item.place): log_dirs names \(given), which is no data directory of broker \(broker)",
                        advice: "It has \(paths.joined(separator: ", ")).")
                }
                let replica: ReplicaName = ReplicaName(entry.partition, on: broker)
                if !before.holds(replica, in: path) { targets[replica] = path }
            }
        }
    }

    var isEmpty: Bool { targets.isEmpty }

    /// Adds these moves to the plan of the moves between brokers, whose new replicas are `replicas`.
    func add(to plan: inout MovePlan, of replicas: [PartitionName: [Int32]?]) {
        for (replica, path) in targets.sorted(by: { $0.key < $1.key }) {
            let brokers: [Int32] = (replicas[replica.partition] ?? nil) ?? []
            plan.place(replica.partition, on: brokers, broker: replica.broker, in: path)
        }
    }

    /// Tells brokers where to create the replicas that they lack, so that these are copied only once.
    func announce() throws {
        for (replica, path) in targets where before.current[replica] == nil {
            _ = try client.move([replica.partition], to: path, on: replica.broker)
        }
    }

    /// Starts the moves of those partitions whose replicas the cluster has accepted, and waits if that is asked for.
    func start(after outcomes: [PartitionOutcome], isAwaited: Bool) throws {
        let accepted: Set<PartitionName> = Set(
            outcomes.filter { $0.code == .none }.map { PartitionName($0.topic, $0.partition) })
        let moves = targets.filter { accepted.contains($0.key.partition) }.sorted {
            $0.key < $1.key
        }
        for (replica, path) in moves {
            try replica.move(to: path, by: client, advice: Self.advice)
            Notice.print("\(replica.partition) moves to \(path) on broker \(replica.broker)")
        }
        let wait = client.wait()
        while isAwaited {
            let now: ReplicaDirectories = try ReplicaDirectories(
                of: moves.map(\.key.broker), by: client)
            guard let (replica, path) = moves.first(where: { !now.holds($0, in: $1) }) else {
                return
            }
            // A broker that has restarted, or whose disk has refused the copy, may have given the move up.
            if now.current[replica] != nil, now.future[replica] != path {
                throw Failure(
                    "broker \(replica.broker) has ended the move of \(replica.partition) to \(path)",
                    advice: "Its log says why. \(Self.advice)")
            }
            try wait.pause(
                for: "broker \(replica.broker) to move \(replica.partition) to \(path)",
                advice: "The moves go on. Repeat the command to wait for them.")
        }
    }

    /// Ends the moves that are under way, and leaves their replicas where they were.
    func cancel() throws {
        for replica in targets.keys.sorted() where before.future[replica] != nil {
            guard let path = before.current[replica] else { continue }
            try replica.move(to: path, by: client, advice: Self.advice)
            Notice.print("\(replica.partition) stays in \(path) on broker \(replica.broker)")
        }
    }
}

extension ReplicaDirectories {
    /// Whether a replica is in a directory, and is not leaving it.
    fileprivate func holds(_ replica: ReplicaName, in path: String) -> Bool {
        current[replica] == path && future[replica] == nil
    }
}
