import ClusterMetadata
import ClusterReplication

/// The replicas that move between the data directories of this broker.
struct ReplicaMoves {
    struct Move {
        let replica: Replica
        let target: HostedDirectory
        var stage = Stage.waiting
        var isCancelled = false
        /// The move that replaces this one, if a newer request has cancelled it.
        var next: (replica: Replica, target: HostedDirectory)?

        /// What the newest request asks for; nil if that is to stay.
        var wish: (replica: Replica, target: HostedDirectory)? {
            isCancelled ? next : (replica, target)
        }
    }

    enum Stage {
        /// The log is being compacted.
        case waiting
        case copying
        /// The copy can take the place of the log.
        case ready
    }

    private var moves: [PartitionKey: Move] = [:]
    var isStopping = false

    var isEmpty: Bool { moves.isEmpty }

    /// Those of a stage, in order.
    func all(in stage: Stage) -> [Move] {
        moves.values.filter { $0.stage == stage }
            .sorted { $0.replica.partition < $1.replica.partition }
    }

    /// Where replicas move to.
    var all: [Move] { Array(moves.values) }

    /// Requests a replica's move from one directory to another; it stays where it is if both are
    /// the same.
    mutating func request(
        _ replica: Replica, from source: HostedDirectory?, to target: HostedDirectory
    ) {
        let key = PartitionKey(replica)
        let next = source === target ? nil : target
        guard let running = moves[key] else {
            moves[key] = next.map { Move(replica: replica, target: $0) }
            return
        }
        // The partition may have another replica by now.
        let isSame = running.replica === replica && running.target === target
        moves[key]?.isCancelled = !isSame
        moves[key]?.next = isSame ? nil : next.map { (replica, $0) }
    }

    mutating func set(_ stage: Stage, of move: Move) {
        moves[PartitionKey(move.replica)]?.stage = stage
    }

    /// Whether a move was cancelled since it was taken from here.
    func isCancelled(_ move: Move) -> Bool {
        moves[PartitionKey(move.replica)]?.isCancelled ?? true
    }

    /// Forgets a move that has ended, and begins the one that was asked for instead.
    mutating func end(_ move: Move) {
        let key = PartitionKey(move.replica)
        moves[key] = moves[key]?.next.map { Move(replica: $0.replica, target: $0.target) }
    }
}
