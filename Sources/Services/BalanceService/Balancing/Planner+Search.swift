/// The search for moves that improve the balance.
///
/// **The score.** Each ``Goal`` (disk use, traffic, replicas, leaders) gives every broker a fair share. The penalty of
/// a layout is the weighted sum of the squared distances from these shares. A move's *gain* is how much it lowers the
/// penalty over all goals. Its *cost* is the data that it copies.
///
/// **Why this move?** The search is greedy, and chooses each move in four steps:
///
/// 1. `even` takes the goals in turn: disk use and replica counts by copying replicas, traffic and leader counts by
///    changing leaders. It copies for the sake of traffic only when nothing else helps.
/// 2. `pursue` pairs the broker that is furthest above its share with the one furthest below, and then tries the other
///    pairs. A pair is skipped if both brokers are within the tolerance.
/// 3. `best` considers the partitions of the first broker that are small enough to narrow the gap, and that
///    ``allows(_:)`` lets move: the target has room, racks get no worse, and no recent move is undone.
/// 4. Of those with a positive gain, the one with the highest gain per cost wins.
///
/// Every move, and every `trade` as a whole, lowers the same penalty. So the search ends, and the goals cannot undo
/// each other's work for ever. The result is a local optimum. `Planner+Repairs` makes the moves that safety requires.
extension Planner {
    /// The search compares at most this many useful partitions for one move, so that a move takes little time on a
    /// broker with thousands.
    ///
    /// ``cursors`` makes the next search continue with other partitions.
    private static let maxCandidates: Int = 64

    mutating func even() {
        while effort > 0 {
            var count = pursue(.disk, copies: true)
            count += pursue(.traffic, copies: false)
            count += pursue(.replicas, copies: true)
            count += pursue(.leaders, copies: false)
            // Traffic is worth a copy only if no change of leaders helps. Only one partition in 200 is copied at a
            // time, because each copy may allow new changes of leaders, which are free.
            if count == 0, !trade(),
                pursue(.traffic, copies: true, atMost: 1 + places.count / 200) == 0
            {
                return
            }
        }
    }

    /// Relieves the busiest broker when each partition that it leads is too busy for another broker to take.
    ///
    /// On a copy of the plan, it gives away one of its four busiest partitions, and lets up to 16 other leaderships
    /// move to make up for that. The two numbers bound the effort. The trade counts only if it lowers the penalty, and
    /// leaves all brokers clearly below the old maximum.
    private mutating func trade() -> Bool {
        let traffic = Goal.Kind.traffic.rawValue
        let goal = goals[traffic]
        guard let busiest = active.max(by: { goal.excess(of: $0) < goal.excess(of: $1) }),
            goal.excess(of: busiest) > goal.tolerated
        else { return false }
        let wanted = goal.excess(of: busiest) - goal.tolerated / 2
        let led = held[busiest].filter { places[$0][0] == busiest }
            .sorted { amount(.traffic, of: $0) > amount(.traffic, of: $1) }
        for index in led.prefix(4).reversed() {
            for other in places[index].dropFirst() {
                let change = Change(partition: index, from: other, to: other, leader: other)
                guard allows(change) else { continue }
                var trial = self
                trial.make(change)
                trial.goals[traffic].isEngaged = true
                _ = trial.pursue(.traffic, copies: false, atMost: 16, keeping: index)
                effort = trial.effort
                guard trial.totalPenalty < totalPenalty,
                    active.allSatisfy({ trial.goals[traffic].excess(of: $0) <= wanted })
                else { continue }
                self = trial
                return true
            }
        }
        return false
    }

    private var totalPenalty: Double { goals.reduce(0) { $0 + $1.totalPenalty } }

    /// Moves load of one kind from the brokers with the most to those with the least, and returns the number of moves.
    ///
    /// With `copies` it moves replicas, and otherwise only leaderships. The partition `kept` stays as it is.
    private mutating func pursue(
        _ kind: Goal.Kind, copies: Bool, atMost limit: Int = .max, keeping kept: Int? = nil
    ) -> Int {
        var isSpent = [Bool](repeating: false, count: ids.count * ids.count)
        var count = 0
        search: while count < limit, effort > 0 {
            let goal = goals[kind.rawValue]
            let order = active.sorted { (goal.excess(of: $0), $0) < (goal.excess(of: $1), $1) }
            for from in order.reversed() {
                for to in order where !isSpent[from * ids.count + to] {
                    guard let maxAmount = goal.maxToMove(from: from, to: to) else { break }
                    guard
                        let change = best(
                            kind, copies, from: from, to: to, maxAmount: maxAmount, kept)
                    else {
                        isSpent[from * ids.count + to] = true
                        continue
                    }
                    make(change)
                    goals[kind.rawValue].isEngaged = true
                    count += 1
                    continue search
                }
            }
            break
        }
        return count
    }

    /// Returns the change between two brokers with the highest gain per cost; nil if none has a gain.
    ///
    /// A copy must bring at least a tenth as much for the goal as it moves of disk use, so that no large, idle log is
    /// copied to even out a count. A gain below 1e-13 counts as a rounding error.
    private mutating func best(
        _ kind: Goal.Kind, _ copies: Bool, from: Int, to: Int, maxAmount: Double, _ kept: Int?
    ) -> Change? {
        var best: Change?
        var bestWorth = 0.0
        var found = 0
        for _ in held[from].indices {
            guard found < Self.maxCandidates else { break }
            effort -= 1
            cursors[from] = (cursors[from] + 1) % held[from].count
            let index = held[from][cursors[from]]
            let replicas = places[index]
            let amount = amount(kind, of: index)
            guard kind.isOfLeaders ? replicas[0] == from : replicas.contains(from),
                replicas.contains(to) != copies, amount > 0, amount <= maxAmount, index != kept,
                !copies || part(kind, of: index) >= part(.disk, of: index) / 10
            else { continue }
            var isFound = false
            for other in replicas where copies || other == to {
                // The goal leaves one choice open: which replica is given up, or which one leads.
                let change =
                    kind.isOfLeaders
                    ? Change(partition: index, from: other, to: to, leader: to)
                    : Change(
                        partition: index, from: from, to: to, leader: other == from ? to : other)
                guard allows(change) else { continue }
                let gain = gain(of: change)
                guard gain > 1e-13 else { continue }
                isFound = true
                let worth = gain / cost(of: change)
                if worth > bestWorth {
                    best = change
                    bestWorth = worth
                }
            }
            if isFound { found += 1 }
        }
        return best
    }

    /// Returns a partition's load as a fraction of the mean share of a broker.
    private func part(_ kind: Goal.Kind, of partition: Int) -> Double {
        amount(kind, of: partition) / goals[kind.rawValue].unit
    }

    /// Returns the cost of a change, as a fraction of a broker's share.
    ///
    /// A copy costs its size plus the mean size of a partition, so that empty partitions are not free. A change that
    /// adds no copy to the plan costs a tenth of the mean size.
    private func cost(of change: Change) -> Double {
        let index = change.partition
        let isNewCopy = had(change.from, index) && !had(change.to, index)
        return isNewCopy
            ? part(.replicas, of: index) + part(.disk, of: index) : part(.replicas, of: index) / 10
    }
}
