/// Moves for the sake of balance.
///
/// Each one lowers the same sum over all goals. So the search ends, and no goal undoes the work of another.
extension Planner {
    /// The best of so many partitions is taken.
    private static let choices: Int = 64

    mutating func even() {
        while effort > 0 {
            var count = pursue(.disk, copies: true)
            count += pursue(.traffic, copies: false)
            count += pursue(.replicas, copies: true)
            count += pursue(.leaders, copies: false)
            // Traffic is worth a copy only where no change of leaders helps.
            if count == 0, !trade(),
                pursue(.traffic, copies: true, atMost: 1 + places.count / 200) == 0
            {
                return
            }
        }
    }

    /// Relieves the busiest broker if all that it leads is too large for the others: it trades one for smaller ones.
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

    /// Moves from the brokers with the most to those with the least, and returns how often.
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
                    guard let most = goal.mostToMove(from: from, to: to) else { break }
                    guard let change = best(kind, copies, from: from, to: to, most: most, kept)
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

    /// The change between two brokers that gains the most for what it copies.
    private mutating func best(
        _ kind: Goal.Kind, _ copies: Bool, from: Int, to: Int, most: Double, _ kept: Int?
    ) -> Change? {
        var best: Change?
        var (bestWorth, found) = (0.0, 0)
        for _ in held[from].indices {
            guard found < Self.choices else { break }
            effort -= 1
            cursors[from] = (cursors[from] + 1) % held[from].count
            let index = held[from][cursors[from]]
            let (replicas, amount) = (places[index], amount(kind, of: index))
            guard kind.isOfLeaders ? replicas[0] == from : replicas.contains(from),
                replicas.contains(to) != copies, amount > 0, amount <= most, index != kept,
                !copies || part(kind, of: index) >= part(.disk, of: index) / 10
            else { continue }
            var isFound = false
            for other in replicas where copies || other == to {
                // Where the goal leaves a choice: which replica goes, or which one leads.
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
                if worth > bestWorth { (best, bestWorth) = (change, worth) }
            }
            if isFound { found += 1 }
        }
        return best
    }

    /// A partition's part of a broker's share.
    private func part(_ kind: Goal.Kind, of partition: Int) -> Double {
        amount(kind, of: partition) / goals[kind.rawValue].unit
    }

    /// What a change adds to the plan's bytes; each copy counts with a partition of the mean size on top.
    private func cost(of change: Change) -> Double {
        let index = change.partition
        let isNewCopy = had(change.from, index) && !had(change.to, index)
        return isNewCopy
            ? part(.replicas, of: index) + part(.disk, of: index) : part(.replicas, of: index) / 10
    }
}
