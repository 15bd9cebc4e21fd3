import SimulationCore
import Testing

@testable import ClusterGroups

@Suite struct StickyAssignorTests {
    private func tasks(_ id: String, _ count: Int) -> [StreamsTask] {
        (0..<count).map { StreamsTask(subtopology: id, partition: Int32($0)) }
    }

    @Test(arguments: 1...20 as ClosedRange<UInt64>)
    func `assignments are complete, even and sticky while members come and go`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let stateful = tasks("0", .random(in: 0...15, using: &random))
        let all = stateful + tasks("1", .random(in: 1...15, using: &random))
        let standbys = Int.random(in: 0...3, using: &random)
        var members: [StickyAssignor.Member] = []
        for _ in 0..<30 {
            if members.count > 1, Int.random(in: 0..<5, using: &random) < 2 {
                members.remove(at: .random(in: members.indices, using: &random))
            } else {
                members.append(
                    .init(processID: "\(Int.random(in: 0..<4, using: &random))", tasks: [:]))
            }
            let before = members.map { $0.tasks.filter { !$0.key.isStandby } }
            let targets = StickyAssignor(
                members, tasks: all, stateful: stateful, standbys: standbys
            )
            .targets
            members = zip(members, targets).map { .init(processID: $0.processID, tasks: $1) }

            let copies = min(1 + standbys, Set(members.map(\.processID)).count)
            for task in all {
                let active = members.filter { $0.tasks[task] != nil }
                let hosts = active + members.filter { $0.tasks[task.counterpart] != nil }
                #expect(active.count == 1)
                #expect(hosts.count == (stateful.contains(task) ? copies : 1))
                #expect(Set(hosts.map(\.processID)).count == hosts.count)
            }
            let (share, extras) = all.count.quotientAndRemainder(dividingBy: members.count)
            let loads = targets.map { $0.keys.count { !$0.isStandby } }
            #expect(loads.allSatisfy { $0 == share || $0 == share + 1 })
            // No even assignment leaves more active tasks in place.
            let kept = zip(before, targets).map { $0.count(in: $1) }.reduce(0, +)
            let within = before.map { min($0.count, share) }.reduce(0, +)
            let above = before.count { $0.count > share }
            #expect(kept == within + min(extras, above))
        }
    }

    @Test func `a task without an owner goes to its standby`() {
        let task = tasks("0", 1)[0]
        let members: [StickyAssignor.Member] = [
            .init(processID: "a", tasks: [:]), .init(processID: "b", tasks: [task.counterpart: 0]),
        ]
        let assignor = StickyAssignor(members, tasks: [task], stateful: [task], standbys: 1)
        #expect(assignor.targets == [[task.counterpart: 0], [task: 0]])
    }

    @Test(arguments: 2...7)
    func `members with a task each get a standby each`(count: Int) {
        let members = (0..<count).map { StickyAssignor.Member(processID: "\($0)", tasks: [:]) }
        let all = tasks("0", count)
        let assignor = StickyAssignor(members, tasks: all, stateful: all, standbys: 1)
        #expect(assignor.targets.map(\.count) == members.map { _ in 2 })
    }

    @Test func `few tasks are spread over processes`() {
        let members = ["a", "a", "b", "b"].map { StickyAssignor.Member(processID: $0, tasks: [:]) }
        let assignor = StickyAssignor(members, tasks: tasks("0", 2), stateful: [], standbys: 0)
        #expect(assignor.targets.map(\.count) == [1, 0, 1, 0])
    }
}
