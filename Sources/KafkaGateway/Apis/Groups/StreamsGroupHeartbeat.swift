import ClusterBroker
import ClusterController
import ClusterCoordination
import ClusterGroups
import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol

/// StreamsGroupHeartbeat (key 88): a stream thread joins, stays in or leaves a streams group (KIP-1071).
///
/// - v1: members report the offsets of their tasks, and hear of client tags that they lack
package enum StreamsGroupHeartbeat: Api {
    package static let key: ApiKey = .streamsGroupHeartbeat
    package static let versions: ClosedRange<Int16> = 0...1

    package static func begin(
        _ request: StreamsGroupHeartbeatRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        var context = context
        do throws(GroupError) {
            try context.requireStreamsProtocol()
            try request.check()
            let partition = try context.groups(of: request.groupId)
            if request.memberEpoch >= 0 {
                try context.checkClosure(
                    ofMember: request.memberId, of: request.groupId, in: partition)
            }
            let own = context.image.overrides(
                ofGroup: request.groupId, within: context.loop.configuration)
            var settings: StreamsConfiguration = context.loop.configuration.groups.streams
                .overridden(by: own)
            // An older client fails at a status that it does not know.
            if context.version == 0 { settings.rackTags = [] }
            let heartbeat = StreamsHeartbeat(
                request, clientID: context.header.clientID ?? "", clientHost: context.clientHost,
                settings: settings)
            let outcome = try partition.heartbeat(
                heartbeat, topics: context.broker.groupDriver.topicDirectory(of: context.image),
                now: context.loop.now, wallTime: context.loop.wallTime)
            var answer = outcome.value
            // The heartbeat is applied already. If it is postponed here, the group sees a retry after a lost response.
            guard hasRoom(for: answer.response, context) else { return .close(.responseSize) }
            if let failure = create(answer.missingTopics, of: request.groupId, &context) {
                answer.explainMissingTopics(failure)
            }
            return AwaitedRecords.outcome(
                answer.response, after: outcome.goal, in: partition,
                late: StreamsGroupHeartbeatResponse(GroupError.notAvailable.code), context)
        } catch {
            var response = StreamsGroupHeartbeatResponse(error.code)
            response.errorMessage = error.sentence
            return .reply(context.reply(response))
        }
    }

    /// Whether there is room to encode the endpoints, which grow with the group.
    private static func hasRoom(
        for response: StreamsGroupHeartbeatResponse, _ context: RequestContext
    ) -> Bool {
        var byteCount = 0
        for entry in response.partitionsByUserEndpoint ?? [] {
            byteCount += 64 + entry.userEndpoint.host.utf8.count
            for input in entry.activePartitions + entry.standbyPartitions {
                byteCount += 64 + input.topic.utf8.count + 8 * input.partitions.count
            }
        }
        return byteCount == 0 || context.hasRoom(for: 1, each: byteCount)
    }

    /// Creates internal topics with the permissions and the quota of the client.
    ///
    /// - Returns: why some are not created, as far as that is known.
    private static func create(
        _ missing: [StreamsTopicInfo], of groupID: String, _ context: inout RequestContext
    ) -> String? {
        guard !missing.isEmpty else { return nil }
        // The topics that do not fit into one request are created after a later heartbeat.
        var total: Int = 0
        let fitting: Int = missing.prefix { topic in
            total += Int(topic.partitions)
            return total <= Controller.maxNewPartitions
        }.count
        let topics: [NewTopic] = missing.prefix(max(fitting, 1)).map { topic in
            NewTopic(
                name: topic.name, partitionCount: topic.partitions,
                replicationFactor: topic.replicationFactor == 0 ? -1 : topic.replicationFactor,
                configs: topic.topicConfigs.map { ($0.key, $0.value) })
        }
        if let objection = Access(context)?.objection(toCreating: topics) { return objection }
        guard context.broker.controller.isActive else {
            return context.broker.streamsTopics.request(
                topics, of: groupID, envelope: context.envelope(creating:))
        }
        do throws(ClusterError) {
            let decision = try context.broker.controller.createTopics(
                topics, within: context.allowance(strictFrom: 0), now: context.loop.wallTime)
            context.charge(decision.allowance)
            return StreamsTopicRequests.failure(
                of: decision.value.compactMap { name, result in
                    guard case .failure(let error) = result else { return nil }
                    return (name, error.code, error.message)
                })
        } catch {
            return StreamsTopicRequests.failure(
                of: topics.map { ($0.name, error.code, error.message) })
        }
    }
}

extension RequestContext {
    /// Refuses requests of streams groups while `streams.version` is 0, and if this broker does not offer them.
    func requireStreamsProtocol() throws(GroupError) {
        guard image.features[SupportedFeature.streamsVersion, default: 0] >= 1,
            loop.configuration.groups.protocols.contains("streams")
        else { throw .unsupportedVersion }
    }
}
