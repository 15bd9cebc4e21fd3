import ClusterController
import ClusterMetadata
import Configuration

/// The change of one partition in a plan.
struct PlannedMove: Sendable {
    let key: PartitionKey
    let topic: String
    let from: [Int32]
    let to: [Int32]
    /// The size of one replica.
    let bytes: Int64

    /// About what one takes in memory, with its lists.
    static let byteCount: Int = 192

    var added: [Int32] { to.filter { !from.contains($0) } }
}

/// Carries out a plan, a few partitions at a time.
///
/// It checks each move against the controller's own image, in the decision that begins it.
struct MoveQueue: Sendable {
    /// One decision begins at most this many moves.
    ///
    /// Changes of leaders copy nothing, so `strom.balance.max.moves` does not limit them; this bounds the batch.
    private static let maxElections: Int = 100

    var waiting: ArraySlice<PlannedMove> = []
    /// The brokers that count as dead, and whether the plan replaces their replicas.
    var dead: [Int32] = []
    var isRepair: Bool = false

    /// Forgets the balancer's moves that have ended, and cancels those of pinned topics and those for which `mustEnd` holds.
    ///
    /// A move whose new replica is in sync is never cancelled: that would give up a copy.
    static func tidy(_ draft: inout Draft, rate: Int64?, mustEnd: (PartitionImage) -> Bool)
        -> BalancerMoves
    {
        var own = BalancerMoves(in: draft.image)
        own.bytesPerSecond = rate ?? own.bytesPerSecond
        for (key, target) in own.targets.sorted(by: { $0.key < $1.key }) {
            let partition = draft.image.topics[partition: key]
            if let partition, own.isRunning(key, partition) {
                let isPinned = draft.image.topics[key.topic]?.definition.isPinned
                guard isPinned == true || mustEnd(partition), partition.hasLeader,
                    !partition.adding.contains(where: partition.isr.contains),
                    draft.move(key, to: nil)
                else { continue }
            } else if partition?.replicas == target {
                draft.electPreferredLeader(of: key)
            }
            own.targets[key] = nil
        }
        draft.note(own)
        return own
    }

    /// Begins the next moves, and drops those that no longer fit the cluster.
    mutating func begin(
        in draft: inout Draft, _ brokers: [ClusterLayout.Broker], _ reports: LoadReports,
        _ settings: BalanceConfiguration
    ) -> [PlannedMove] {
        var own = BalancerMoves(in: draft.image)
        own.bytesPerSecond = settings.bytesPerSecond
        var begun: [PlannedMove] = []
        var rooms = Dictionary(uniqueKeysWithValues: brokers.map { ($0.id, $0.room) })
        while let move = waiting.first, begun.count < Self.maxElections {
            let needsNoSlot = move.added.isEmpty || own.targets[move.key] != nil
            guard needsNoSlot || own.copyingCount(in: draft.image) < settings.maxMoves else {
                break
            }
            waiting = waiting.dropFirst()
            let image = draft.image
            let size = reports.partitions[move.key]?.size ?? 0
            func hasRoom(_ id: Int32) -> Bool {
                image.brokers[id]?.isUsable == true && image.mode(of: id) == .active
                    && image.takesReplicas(id) && rooms[id]?.fits(size) == true
            }
            guard let partition = image.topics[partition: move.key], partition.staying == move.from,
                !partition.isMoving || own.isRunning(move.key, partition),
                partition.isWhole(without: dead), !image.definition(of: move.topic).isPinned,
                move.added.allSatisfy(hasRoom), draft.move(move.key, to: move.to)
            else { continue }
            if move.added.isEmpty {
                draft.electPreferredLeader(of: move.key)
            } else {
                own.targets[move.key] = move.to
            }
            for id in move.added { rooms[id]?.take(size) }
            begun.append(move)
        }
        draft.note(own)
        return begun
    }
}

extension BalancerMoves {
    /// Counts the moves that are copying now.
    ///
    /// The others wait for a broker that is down, and must not keep its replicas from being replaced.
    func copyingCount(in image: MetadataImage) -> Int {
        targets.keys.count { key in
            guard let partition = image.topics[partition: key], partition.hasLeader else {
                return false
            }
            return partition.adding.contains {
                !partition.isr.contains($0) && image.brokers[$0]?.isUsable == true
            }
        }
    }
}
