import KafkaMessages
import Syscalls

/// Computes the members' target assignments, and moves each member toward its target.
extension StreamsGroup {
    /// Computes the targets of the group epoch; they are empty while the topology is not ready.
    mutating func computeTargets(_ plan: TopologyPlan) {
        var tasks: [StreamsTask] = []
        var stateful: [StreamsTask] = []
        for (part, count) in zip(plan.topology.subtopologies, plan.taskCounts)
        where plan.obstacle == nil {
            let own = (0..<count).map {
                StreamsTask(subtopology: part.subtopologyId, partition: Int32($0))
            }
            tasks += own
            if !part.stateChangelogTopics.isEmpty { stateful += own }
        }
        let all = sortedMembers
        let assignor = StickyAssignor(
            all.map { .init(processID: $0.value.profile.processId, tasks: $0.value.target ?? [:]) },
            tasks: tasks, stateful: stateful, standbys: basis.standbyReplicas)
        for ((id, member), target) in zip(all, assignor.targets) where member.target != target {
            members[id]?.target = target
            record(target: target, of: id)
        }
        countTasks()
        assignmentEpoch = epoch
        let value: StreamsGroupTargetAssignmentMetadataValue = .init(assignmentEpoch: epoch)
        records.append(StreamsGroupRecord(.assignmentEpoch, value))
    }

    mutating func record(target: StreamsTasks, of id: String) {
        let value: StreamsGroupTargetAssignmentMemberValue = .init(
            activeTasks: target.ids(standby: false), standbyTasks: target.ids(standby: true))
        records.append(StreamsGroupRecord(.target, of: id, value))
    }

    var sortedMembers: [(key: String, value: StreamsMember)] { members.sorted { $0.key < $1.key } }

    /// Takes the next step towards a member's target: first it gives up tasks, then it gets those that are free.
    ///
    /// `owned` is what it says that it runs; if it does not say, it may run all that it was given.
    mutating func reconcile(_ id: String, owned: StreamsTasks?, _ now: Instant) -> StreamsMember {
        guard var member = members[id] else { preconditionFailure("the member was admitted") }
        func runs(any tasks: StreamsTasks) -> Bool { tasks.count(in: owned ?? tasks) > 0 }
        let old = member.progress
        let target = member.target ?? [:]
        let goal = max(assignmentEpoch, 1)
        guard !member.isReconciled(to: goal), !runs(any: old.revoked) else { return member }
        var next = StreamsMember.Progress(epoch: goal, previousEpoch: max(old.epoch, 0))
        next.assigned = old.assigned.filter { target[$0.key] != nil }
        let revoked = old.assigned.filter { target[$0.key] == nil }
        if runs(any: revoked) {
            next.state = .unrevokedTasks
            next.revoked = revoked
            next.epoch = old.state == .unrevokedTasks ? old.epoch + 1 : old.epoch
        } else {
            let wanted = target.filter { old.assigned[$0.key] == nil }
            for task in free(of: wanted, for: member.profile.processId).keys {
                next.assigned[task] = task.isStandby ? 0 : goal
            }
            if next.assigned.count < target.count { next.state = .unreleasedTasks }
        }
        guard next != old else { return member }
        member.progress = next
        member.timeRevocation(now)
        members[id] = member
        records.append(StreamsGroupRecord(.assignment, of: id, next.value))
        return member
    }

    /// Returns the wanted tasks that no member's current tasks block.
    ///
    /// A task is active on only one member. A process has a task only once in any role, because its threads share the
    /// state directory.
    private func free(of wanted: StreamsTasks, for processID: String) -> StreamsTasks {
        var free = wanted
        for other in members.values where !free.isEmpty {
            let isNeighbor = other.profile.processId == processID
            for tasks in [other.progress.assigned, other.progress.revoked] {
                for task in tasks.keys where isNeighbor || !task.isStandby {
                    free[task] = nil
                    if isNeighbor { free[task.counterpart] = nil }
                }
            }
        }
        return free
    }
}
