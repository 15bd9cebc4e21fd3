import ClusterMetadata
import Configuration

/// A layout in the form that is quick to search, and the rules that every move obeys.
///
/// Brokers are numbered in the order of their ids, and nothing depends on chance or on the order of a hash table.
struct Planner {
    /// Gives a partition's replica on `from` to `to`, and the lead to `leader`.
    ///
    /// Nothing is copied if `from` is `to`.
    struct Change {
        let partition: Int
        let from: Int
        let to: Int
        let leader: Int
    }

    let partitions: [ClusterLayout.Partition]
    let ids: [Int32]
    /// The brokers that may get replicas and leaderships.
    let active: [Int]
    /// Whether each partition may change.
    let isFree: [Bool]
    /// The brokers of each partition, its leader first.
    private(set) var places: [[Int]]
    /// The free partitions that each broker has, or had in the course of the plan.
    private(set) var held: [[Int]]
    var goals: [Goal]
    /// Where the next search in ``held`` begins.
    var cursors: [Int]
    /// How many more partitions may be looked at; this bounds the time of a plan.
    var effort: Int
    private let isActive: [Bool]
    /// A broker without a rack is alone in one.
    private let racks: [Int]
    /// What leaves a broker does not count: that move may come later, or fail.
    private var rooms: [Int64]

    /// A partition stays as it is if it has a replica on a broker that is neither in the layout nor `dead`.
    init(
        _ layout: ClusterLayout, tolerance: Double, countsExactly: Bool = false, dead: [Int32] = []
    ) {
        let partitions = layout.partitions
        let ids = Set(partitions.flatMap(\.replicas) + layout.brokers.keys).sorted()
        let brokers = ids.map { layout.brokers[$0] }
        var numbers: [Int32: Int] = [:]
        for (number, id) in ids.enumerated() { numbers[id] = number }
        let places = partitions.map { $0.replicas.compactMap { numbers[$0] } }
        let isActive = brokers.map { $0?.mode == .active }
        (self.partitions, self.ids, self.places, self.isActive) = (
            partitions, ids, places, isActive
        )
        active = ids.indices.filter { isActive[$0] }
        racks = ids.indices.map { number in
            brokers.firstIndex { $0?.rack != nil && $0?.rack == brokers[number]?.rack } ?? number
        }
        rooms = brokers.map { $0?.room ?? 0 }
        isFree = partitions.indices.map { index in
            !partitions[index].isFixed
                && places[index].allSatisfy { brokers[$0] != nil || dead.contains(ids[$0]) }
        }
        (held, cursors, goals) = (ids.map { _ in [] }, ids.map { _ in 0 }, [])
        effort = 1_000_000 + 1000 * partitions.count
        for index in places.indices where isFree[index] {
            for broker in places[index] { held[broker].append(index) }
        }
        for kind in Goal.Kind.allCases {
            var loads = ids.map { _ in 0.0 }
            for index in places.indices {
                for broker in places[index].prefix(kind.isOfLeaders ? 1 : .max) {
                    loads[broker] += amount(kind, of: index)
                }
            }
            let sizes: [Double] = brokers.map { broker in
                guard let broker, broker.mode == .active else { return 0 }
                return kind == .disk ? Double(broker.capacity) : 1
            }
            let isExact = countsExactly && (kind == .replicas || kind == .leaders)
            goals.append(Goal(kind, loads: loads, sizes: sizes, tolerance: isExact ? 0 : tolerance))
        }
    }

    func amount(_ kind: Goal.Kind, of partition: Int) -> Double {
        switch kind {
        case .disk: Double(partitions[partition].bytes)
        case .traffic: partitions[partition].traffic
        case .replicas, .leaders: 1
        }
    }

    // MARK: Rules

    /// Whether a broker has the room for a replica, and none yet.
    func canTake(_ broker: Int, _ partition: Int) -> Bool {
        !places[partition].contains(broker)
            && (had(broker, partition) || rooms[broker] >= partitions[partition].bytes)
    }

    /// How many replicas of a partition, but for that on `leaving`, are in a broker's rack.
    func neighbours(of broker: Int, in partition: Int, without leaving: Int) -> Int {
        places[partition].count { $0 != leaving && racks[$0] == racks[broker] }
    }

    /// Whether a change may be made for the sake of balance.
    func allows(_ change: Change) -> Bool {
        let (index, from, to) = (change.partition, change.from, change.to)
        if change.leader != places[index][0],
            !isActive[change.leader] || partitions[index].formerLeaders.contains(ids[change.leader])
        {
            return false
        }
        guard from != to else { return true }
        return isActive[from] && canTake(to, index)
            && !partitions[index].formerReplicas.contains(ids[to])
            && neighbours(of: to, in: index, without: from)
                <= neighbours(of: from, in: index, without: from)
    }

    /// Whether a broker had a replica before the plan.
    func had(_ broker: Int, _ partition: Int) -> Bool {
        partitions[partition].replicas.contains(ids[broker])
    }

    // MARK: Changes

    /// How much closer a change brings the brokers to their shares, over all goals.
    func gain(of change: Change) -> Double {
        func gain(_ kind: Goal.Kind) -> Double {
            let (from, to) = ends(of: change, kind)
            return goals[kind.rawValue].gain(
                moving: amount(kind, of: change.partition), from: from, to: to)
        }
        return gain(.disk) + gain(.replicas) + gain(.traffic) + gain(.leaders)
    }

    mutating func make(_ change: Change) {
        let index = change.partition
        for kind in Goal.Kind.allCases {
            let ((from, to), amount) = (ends(of: change, kind), amount(kind, of: index))
            goals[kind.rawValue].loads[from] -= amount
            goals[kind.rawValue].loads[to] += amount
        }
        if change.from != change.to, !had(change.to, index) {
            rooms[change.to] -= partitions[index].bytes
            held[change.to].append(index)
        }
        let replicas = places[index].map { $0 == change.from ? change.to : $0 }
        places[index] = [change.leader] + replicas.filter { $0 != change.leader }
    }

    private func ends(of change: Change, _ kind: Goal.Kind) -> (from: Int, to: Int) {
        kind.isOfLeaders ? (places[change.partition][0], change.leader) : (change.from, change.to)
    }
}
