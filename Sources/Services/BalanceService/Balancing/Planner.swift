import ClusterMetadata
import Configuration

/// The working state of one plan: a layout in a form that is quick to search, and the rules that every move obeys.
///
/// `Planner+Search` explains how moves are chosen. The same layout always gives the same plan: brokers are numbered in
/// the order of their ids, and nothing depends on chance or on the order of a hash table.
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
    /// For each broker, the free partitions that it holds or has held during the plan.
    private(set) var held: [[Int]]
    var goals: [Goal]
    /// For each broker, the position in ``held`` at which the next search begins.
    var cursors: [Int]
    /// How many more partitions the search may examine.
    ///
    /// It starts at a million plus 1,000 for each partition. This bounds the time of a plan without a clock.
    var effort: Int
    private let isActive: [Bool]
    private let isCordoned: [Bool]
    /// The number of each broker's rack; a broker without a rack has a number of its own.
    private let racks: [Int]
    private var rooms: [DiskRoom]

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
        self.partitions = partitions
        self.ids = ids
        self.places = places
        self.isActive = isActive
        isCordoned = brokers.map { $0?.isCordoned == true }
        active = ids.indices.filter { isActive[$0] }
        racks = ids.indices.map { number in
            brokers.firstIndex { $0?.rack != nil && $0?.rack == brokers[number]?.rack } ?? number
        }
        rooms = brokers.map { $0?.room ?? DiskRoom(bytes: 0) }
        isFree = partitions.indices.map { index in
            !partitions[index].isFixed
                && places[index].allSatisfy { brokers[$0] != nil || dead.contains(ids[$0]) }
        }
        held = ids.map { _ in [] }
        cursors = ids.map { _ in 0 }
        goals = []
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

    /// Plans from now on as if no disk had a limit.
    mutating func ignoreRoom() { rooms = rooms.map { _ in .unlimited } }

    /// Whether a broker may take a replica of the partition, has room for it, and holds none yet.
    func canTake(_ broker: Int, _ partition: Int) -> Bool {
        !places[partition].contains(broker)
            && (had(broker, partition)
                || !isCordoned[broker] && rooms[broker].fits(partitions[partition].bytes))
    }

    /// Counts the replicas of a partition in a broker's rack, except for the replica on `leaving`.
    func neighbours(of broker: Int, in partition: Int, without leaving: Int) -> Int {
        places[partition].count { $0 != leaving && racks[$0] == racks[broker] }
    }

    /// Whether a change may be made for the sake of balance.
    func allows(_ change: Change) -> Bool {
        let index = change.partition
        let from = change.from
        let to = change.to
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
        precondition(isFree[change.partition], "a plan changes a partition that must stay")
        precondition(
            change.from == change.to || canTake(change.to, change.partition),
            "a plan gives a replica to a broker that cannot take it")
        let index = change.partition
        for kind in Goal.Kind.allCases {
            let ((from, to), amount) = (ends(of: change, kind), amount(kind, of: index))
            goals[kind.rawValue].loads[from] -= amount
            goals[kind.rawValue].loads[to] += amount
        }
        if change.from != change.to, !had(change.to, index) {
            rooms[change.to].take(partitions[index].bytes)
            held[change.to].append(index)
        }
        let replicas = places[index].map { $0 == change.from ? change.to : $0 }
        places[index] = [change.leader] + replicas.filter { $0 != change.leader }
    }

    private func ends(of change: Change, _ kind: Goal.Kind) -> (from: Int, to: Int) {
        kind.isOfLeaders ? (places[change.partition][0], change.leader) : (change.from, change.to)
    }
}
