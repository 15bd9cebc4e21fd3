/// Spreads tasks evenly over the members, and leaves each where its state is if the balance allows (KIP-1071).
///
/// The numbers of active tasks differ by one at most. No process gets a task twice, so there are fewer standby tasks
/// than asked for if processes are lacking.
struct StickyAssignor {
    /// A stream thread.
    struct Member {
        let processID: String
        /// Its last target.
        let tasks: StreamsTasks
    }

    private struct Process {
        var members: [Int] = []
        var loads: LoadRanking = LoadRanking(count: 0)
        var taskCount: Int = 0

        /// The load of its least loaded member decides, then its average.
        var rank: Int { loads.least.load << 40 + (taskCount << 16) / members.count }
    }

    /// The new target of each member.
    private(set) var targets: [StreamsTasks]
    /// Each member's process, and its place there.
    private var seats: [(process: Int, place: Int)] = []
    private var processes: [Process] = []
    private var ranking: LoadRanking = LoadRanking(count: 0)
    /// The members that had a task.
    private var previous: [StreamsTask: [Int]] = [:]
    /// The processes that have a task in either role, by the active task.
    private var hosts: [StreamsTask: [Int]] = [:]

    /// `tasks` are all active tasks, and `stateful` those of them that get standby tasks.
    init(_ members: [Member], tasks: [StreamsTask], stateful: [StreamsTask], standbys: Int) {
        targets = members.map { _ in [:] }
        guard !members.isEmpty else { return }
        seat(members)
        place(tasks, copies: 1, isStandby: false, total: tasks.count)
        let standbys = min(standbys, processes.count - 1)
        guard standbys > 0 else { return }
        place(
            stateful, copies: 1 + standbys, isStandby: true,
            total: tasks.count + stateful.count * standbys)
    }

    private mutating func seat(_ members: [Member]) {
        var numbers: [String: Int] = [:]
        for (index, member) in members.enumerated() {
            let number = numbers[member.processID] ?? processes.count
            if number == processes.count { processes.append(Process()) }
            numbers[member.processID] = number
            seats.append((number, processes[number].members.count))
            processes[number].members.append(index)
            for task in member.tasks.keys { previous[task, default: []].append(index) }
        }
        for number in processes.indices {
            processes[number].loads = LoadRanking(count: processes[number].members.count)
        }
        ranking = LoadRanking(count: processes.count)
    }

    /// Hands out tasks until each is in `copies` processes, and the members have `total` together.
    ///
    /// A task goes to the member that ran it, else to one that had it as a standby, else to the least loaded.
    private mutating func place(_ tasks: [StreamsTask], copies: Int, isStandby: Bool, total: Int) {
        let share = total / targets.count
        // So many members may have a task more than their share.
        var extras = total % targets.count - targets.count { $0.count > share }
        // A member that gives up tasks keeps some of each subtopology.
        let byPartition = tasks.sorted { $0.partition < $1.partition }
        for wasStandby in [false, true] {
            for task in byPartition {
                let known = previous[wasStandby ? task.counterpart : task] ?? []
                for member in known.sorted(by: { targets[$0].count < targets[$1].count }) {
                    let load = targets[member].count
                    let taken = hosts[task] ?? []
                    guard taken.count < copies, !taken.contains(seats[member].process),
                        load < share || load == share && extras > 0
                    else { continue }
                    if load == share { extras -= 1 }
                    give(task, to: member, isStandby)
                }
            }
        }
        var newest: [StreamsTask?] = targets.map { _ in nil }
        for task in tasks {
            while hosts[task]?.count ?? 0 < copies {
                let member = minLoaded(outside: hosts[task] ?? [])
                if isStandby, let other = newest[member] { passOn(standbyOf: other, from: member) }
                give(task, to: member, isStandby)
                newest[member] = task
            }
        }
    }

    /// Makes room on a member that must take a standby because those with less load have that task already.
    private mutating func passOn(standbyOf task: StreamsTask, from member: Int) {
        let lightest = minLoaded(outside: [])
        let number = seats[member].process
        guard targets[lightest].count < targets[member].count,
            hosts[task]?.contains(seats[lightest].process) == false
        else { return }
        targets[member][task.counterpart] = nil
        hosts[task]?.removeAll { $0 == number }
        processes[number].taskCount -= 1
        give(task, to: lightest, true)
    }

    private mutating func minLoaded(outside excluded: [Int]) -> Int {
        for number in excluded { ranking.set(number, to: .max) }
        let best = ranking.least.index
        for number in excluded { ranking.set(number, to: processes[number].rank) }
        return processes[best].members[processes[best].loads.least.index]
    }

    private mutating func give(_ task: StreamsTask, to member: Int, _ isStandby: Bool) {
        let (number, place) = seats[member]
        targets[member][isStandby ? task.counterpart : task] = 0
        hosts[task, default: []].append(number)
        processes[number].taskCount += 1
        processes[number].loads.set(place, to: targets[member].count)
        ranking.set(number, to: processes[number].rank)
    }
}

/// Finds the first of the smallest of some loads, which begin at 0: a tournament tree.
private struct LoadRanking {
    /// The second half has the loads; node `n` is the smaller of `2n` and `2n + 1`.
    private var nodes: [(load: Int, index: Int)]

    init(count: Int) {
        nodes = Array(repeating: (.max, 0), count: 2 * count)
        for index in 0..<count { set(index, to: 0) }
    }

    var least: (load: Int, index: Int) { nodes[1] }

    mutating func set(_ index: Int, to load: Int) {
        var node = nodes.count / 2 + index
        nodes[node] = (load, index)
        while node > 1 {
            nodes[node / 2] = nodes[node] < nodes[node ^ 1] ? nodes[node] : nodes[node ^ 1]
            node /= 2
        }
    }
}
