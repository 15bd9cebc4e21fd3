import Configuration
package import KafkaMessages

/// What members and administrators are told.
extension StreamsGroup {
    /// `isChanged` says whether this heartbeat has changed the member's tasks.
    func answer(
        _ heartbeat: StreamsHeartbeat, _ member: StreamsMember, isChanged: Bool
    ) -> StreamsHeartbeat.Answer {
        var response: StreamsGroupHeartbeatResponse = .init(
            memberId: heartbeat.request.memberId, memberEpoch: member.progress.epoch,
            heartbeatIntervalMs: Int32(clamping: heartbeat.settings.heartbeatIntervalMs))
        // Kafka's defaults. The assignor does not use the offsets that members report at this interval.
        response.taskOffsetIntervalMs = 60_000
        response.acceptableRecoveryLag = 10_000
        response.status = statuses(of: member, heartbeat.settings)
        // A member that runs other tasks may have lost an answer. Kafka does not repeat it.
        let assigned = member.progress.assigned
        let differs = heartbeat.owned.map { $0.count(in: assigned) < max($0.count, assigned.count) }
        if isChanged || differs == true {
            response.activeTasks = assigned.ids(standby: false)
            response.standbyTasks = assigned.ids(standby: true)
            response.warmupTasks = []
        }
        response.endpointInformationEpoch = endpointEpoch
        if heartbeat.request.endpointInformationEpoch != endpointEpoch {
            response.partitionsByUserEndpoint = endpoints
        }
        return StreamsHeartbeat.Answer(response: response, missingTopics: plan?.missing ?? [])
    }

    private func statuses(of member: StreamsMember, _ settings: StreamsConfiguration)
        -> [StreamsStatus]
    {
        var all: [StreamsStatus] = []
        if let topology, member.profile.topologyEpoch < topology.epoch {
            let detail =
                "The member's topology epoch \(member.profile.topologyEpoch) is behind "
                + "the group's topology epoch \(topology.epoch)."
            all.append(StreamsStatus(.staleTopology, detail))
        }
        if epoch > assignmentEpoch {
            let detail = "Assignment delayed due to the configured initial rebalance delay."
            all.append(StreamsStatus(.assignmentDelayed, detail))
        }
        if let obstacle = plan?.obstacle { all.append(obstacle) }
        if let shutdownRequester {
            let detail =
                "Streams group member \(shutdownRequester) encountered a fatal error "
                + "and requested a shutdown for the entire application."
            all.append(StreamsStatus(.shutdownApplication, detail))
        }
        let missing: [String] = settings.rackTags.filter { tag in
            !member.profile.clientTags.contains { $0.key == tag }
        }
        if !missing.isEmpty {
            let detail: String =
                "Missing required client tags for rack-aware standby assignment: [\(missing.joined(separator: ", "))]. "
                + "Configure them via 'client.tag.<tagKey>' in your Streams config."
            all.append(StreamsStatus(.missingClientTags, detail))
        }
        return all
    }

    /// Where interactive queries find the state of each partition.
    ///
    /// The threads of a process share an entry: of several with one endpoint, Kafka Streams 4.2 keeps only the last.
    private var endpoints: [StreamsGroupHeartbeatResponse.PartitionsByUserEndpoint] {
        var all: [StreamsGroupHeartbeatResponse.PartitionsByUserEndpoint] = []
        var places: [String: Int] = [:]
        for (_, member) in sortedMembers {
            guard let endpoint = member.profile.userEndpoint else { continue }
            let address = "\(endpoint.host):\(endpoint.port)"
            let place = places[address] ?? all.count
            if place == all.count { all.append(.init()) }
            places[address] = place
            all[place].userEndpoint = endpoint
            all[place].activePartitions += inputs(of: member.progress.assigned.ids(standby: false))
            all[place].standbyPartitions += inputs(of: member.progress.assigned.ids(standby: true))
        }
        return all
    }

    private func inputs(of tasks: [StreamsTaskIds]) -> [StreamsPartitions] {
        var all: [StreamsPartitions] = []
        for ids in tasks {
            guard let plan, let place = plan.topology.places[ids.subtopologyId] else { continue }
            for name in plan.topology.subtopologies[place].inputs {
                let count = plan.existing[name] ?? 0
                all.append(
                    StreamsPartitions(
                        topic: name, partitions: ids.partitions.filter { Int($0) < count }))
            }
        }
        return all
    }

    /// An entry of StreamsGroupDescribe.
    package typealias Description = StreamsGroupDescribeResponse.Groups

    /// The group with its topology and its members.
    package var described: Description {
        var entry: Description = .init(
            groupId: id, groupState: stateName, groupEpoch: epoch, assignmentEpoch: assignmentEpoch,
            topology: topology.map(describe), assignorName: StreamsConfiguration.assignor)
        entry.members = sortedMembers.map { id, member in
            let profile = member.profile
            return Description.Members(
                memberId: id, memberEpoch: member.progress.epoch, instanceId: profile.instanceId,
                rackId: profile.rackId, clientId: profile.clientId, clientHost: profile.clientHost,
                topologyEpoch: profile.topologyEpoch, processId: profile.processId,
                userEndpoint: profile.userEndpoint, clientTags: profile.clientTags,
                assignment: member.progress.assigned.assignment,
                targetAssignment: (member.target ?? [:]).assignment)
        }
        return entry
    }

    /// Internal topics show their partition counts once the topology is ready.
    private func describe(_ topology: StreamsTopology) -> Description.Topology {
        let ready = plan?.obstacle == nil ? plan : nil
        func sized(_ topics: [StreamsTopicInfo]) -> [StreamsTopicInfo] {
            topics.map { ready?.sized($0) ?? $0 }.sorted { $0.name < $1.name }
        }
        var entry: Description.Topology = .init(epoch: topology.epoch)
        let parts = topology.subtopologies.sorted { $0.subtopologyId < $1.subtopologyId }
        entry.subtopologies = parts.map { part in
            Description.Topology.Subtopologies(
                subtopologyId: part.subtopologyId, sourceTopics: part.sourceTopics.sorted(),
                repartitionSinkTopics: part.repartitionSinkTopics.sorted(),
                stateChangelogTopics: sized(part.stateChangelogTopics),
                repartitionSourceTopics: sized(part.repartitionSourceTopics))
        }
        return entry
    }
}
