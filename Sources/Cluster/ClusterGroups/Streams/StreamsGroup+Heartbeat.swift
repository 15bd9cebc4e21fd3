import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls

extension StreamsGroup {
    /// Lets a member join, stay or leave, and moves it towards its target.
    ///
    /// After an error the caller drops the changed group.
    mutating func heartbeat(
        _ heartbeat: StreamsHeartbeat, topics: TopicDirectory, now: Instant, wallTime: Timestamp
    ) throws(GroupError) -> StreamsHeartbeat.Answer {
        let request = heartbeat.request
        let settings = heartbeat.settings
        let memberID = request.memberId
        let isNewGroup = epoch == 0
        try admitInstance(request)
        let isNewMember: Bool = members[memberID] == nil
        let oldBasis = basis
        var member = try admit(heartbeat)
        if request.shutdownApplication { shutdownRequester = shutdownRequester ?? memberID }
        guard request.memberEpoch >= 0 else {
            if request.memberEpoch == Self.awayEpoch {
                keepPlace(of: memberID, now)
            } else {
                remove(memberID, because: .left, wallTime)
            }
            var farewell = StreamsHeartbeat.Answer()
            farewell.response.memberId = memberID
            farewell.response.memberEpoch = request.memberEpoch
            return farewell
        }
        if let end = delayEnd, end <= now { delayEnd = nil }
        if members.isEmpty, delayEnd == nil, settings.initialRebalanceDelayMs > 0 {
            delayEnd = now.advanced(byMilliseconds: settings.initialRebalanceDelayMs)
        }
        let oldProfile: StreamsGroupMemberMetadataValue = member.profile
        let hasNews = member.update(from: heartbeat)
        if hasNews { records.append(StreamsGroupRecord(.member, of: memberID, member.profile)) }
        member.deadline = now.advanced(byMilliseconds: settings.sessionTimeoutMs)
        members[memberID] = member

        let plan = try renewPlan(of: adopt(request.topology), topics)
        try plan.check((request.activeTasks ?? []) + (request.standbyTasks ?? []))
        basis.standbyReplicas = settings.standbyReplicas
        if request.instanceId == nil ? hasNews : member.needsAssignment(since: oldProfile) {
            let kind: RebalanceCause.Kind = isNewMember ? .joined : .metadataChanged
            moveEpoch(because: RebalanceCause(kind, by: names(of: memberID)))
        } else if basis != oldBasis {
            let isOfTopics: Bool = basis.standbyReplicas == oldBasis.standbyReplicas
            moveEpoch(because: RebalanceCause(isOfTopics ? .topicsChanged : .settingsChanged))
        }
        if epoch > assignmentEpoch, delayEnd == nil { computeTargets(plan) }

        let before = member.progress.assigned
        member = reconcile(memberID, owned: heartbeat.owned, now)
        let isChanged = request.memberEpoch == 0 || member.progress.assigned != before
        if isChanged, (member.profile.userEndpoint ?? oldProfile.userEndpoint) != nil {
            endpointEpoch &+= 1
        }
        var answer = answer(heartbeat, member, isChanged: isChanged)
        // Kafka begins to count with the second heartbeat.
        if isNewGroup {
            endpointEpoch = 0
            answer.response.endpointInformationEpoch = 0
        }
        return answer
    }

    /// The heartbeat of a member that has its target and says nothing new.
    ///
    /// It writes and copies nothing.
    ///
    /// - Returns: nil if there is more to do.
    mutating func steadyHeartbeat(
        _ heartbeat: StreamsHeartbeat, topics: TopicDirectory, now: Instant
    ) -> StreamsHeartbeat.Answer? {
        let request = heartbeat.request
        guard request.memberEpoch == epoch, epoch == assignmentEpoch, heartbeat.owned == nil,
            !request.shutdownApplication, topics.isKnown(by: topicsVersion),
            basis.standbyReplicas == heartbeat.settings.standbyReplicas,
            var member = members[request.memberId], member.isReconciled(to: epoch),
            !member.update(from: heartbeat)
        else { return nil }
        // The partition must hear of a deadline that a new setting brings forward.
        let deadline = now.advanced(byMilliseconds: heartbeat.settings.sessionTimeoutMs)
        guard deadline >= member.deadline else { return nil }
        members[request.memberId]?.deadline = deadline
        return answer(heartbeat, member, isChanged: false)
    }

    /// The member that sends a heartbeat, or a new one.
    private func admit(_ heartbeat: StreamsHeartbeat) throws(GroupError) -> StreamsMember {
        let memberID = heartbeat.request.memberId
        let given = heartbeat.request.memberEpoch
        guard let member = members[memberID] else {
            guard given == 0 else {
                throw .explained(
                    .unknownMemberId, "Member \(memberID) is not a member of group \(id).")
            }
            let most = heartbeat.settings.maxSize
            guard members.count >= most else { return StreamsMember() }
            throw .explained(
                .groupMaxSizeReached,
                "The streams group has reached its maximum capacity of \(most) members.")
        }
        let known = member.progress
        if given <= 0 || given == known.epoch { return member }
        // The last answer may have been lost.
        if given == known.previousEpoch, let owned = heartbeat.owned,
            owned.count(in: known.assigned) == owned.count
        {
            return member
        }
        throw .explained(
            .fencedMemberEpoch,
            "The streams group member has a \(given > known.epoch ? "greater" : "smaller") member "
                + "epoch (\(given)) than the one known by the group coordinator (\(known.epoch)). "
                + "The member must abandon all its partitions and rejoin.")
    }

    /// The group's topology, which the first member brings.
    private mutating func adopt(
        _ offered: StreamsGroupHeartbeatRequest.Topology?
    ) throws(GroupError) -> StreamsTopology {
        if let topology {
            if let offered, offered.epoch >= topology.epoch, !topology.matches(offered) {
                throw .explained(.invalidRequest, "Topology updates are not supported yet.")
            }
            return topology
        }
        guard let offered else { throw .fencedMemberEpoch }
        let value: StreamsGroupTopologyValue = .init(
            epoch: offered.epoch, subtopologies: offered.subtopologies)
        records.append(StreamsGroupRecord(.topology, value))
        let adopted = StreamsTopology(epoch: offered.epoch, offered.subtopologies)
        topology = adopted
        return adopted
    }

    /// The plan, made anew if a topic of the topology has changed.
    private mutating func renewPlan(
        of topology: StreamsTopology, _ topics: TopicDirectory
    ) throws(GroupError) -> TopologyPlan {
        if let plan, topics.isKnown(by: topicsVersion) { return plan }
        topicsVersion = topics.version
        let hash = topics.hash(of: topology.requiredTopics)
        if let plan, hash == basis.topicsHash { return plan }
        let next = try TopologyPlan(topology, topics)
        plan = next
        basis.topicsHash = hash
        basis.validatedTopologyEpoch = next.obstacle == nil ? topology.epoch : -1
        return next
    }
}

extension TopologyPlan {
    /// Refuses tasks that a ready topology does not have.
    fileprivate func check(_ tasks: [StreamsTaskIds]) throws(GroupError) {
        guard obstacle == nil else { return }
        for ids in tasks {
            let id = ids.subtopologyId
            guard let place = topology.places[id] else {
                throw .explained(
                    .invalidRequest, "Subtopology \(id) does not exist in the topology.")
            }
            if let task = ids.partitions.first(where: { $0 < 0 || Int($0) >= taskCounts[place] }) {
                throw .explained(
                    .invalidRequest,
                    "Task \(task) for subtopology \(id) is invalid. "
                        + "Number of tasks for this subtopology: \(taskCounts[place])")
            }
        }
    }
}
