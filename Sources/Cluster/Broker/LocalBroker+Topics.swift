package import ClusterController
package import ClusterMetadata
import ClusterRaft
import Configuration
package import KafkaProtocol
package import Syscalls

extension LocalBroker {
    /// Creates a topic that a client wants to use, with the broker's defaults (M-2, M-3).
    ///
    /// If another node decides about metadata, that one is asked, and it is not known yet whether it can be made.
    ///
    /// - Throws: why it cannot be made; one that is there already is no error.
    package func createAutomatically(
        _ name: String, within allowance: MutationAllowance = .unbounded, now: Timestamp
    ) throws(ClusterError) -> Controller.Decision<Void> {
        let view = quorum.view
        let topic =
            NewTopic.internalTopic(
                name, configuration, image, onlyVoter: view.voterCount > 1 ? nil : view.leaderID)
            ?? NewTopic(name: name)
        guard controller.isActive else {
            requestTopic(topic)
            return .init(value: (), offset: image.offset.advanced(by: 1), allowance: allowance)
        }
        let decision = try controller.createTopics([topic], within: allowance, now: now)
        switch decision.value[0].result {
        case .success, .failure(.topicExists):
            return .init(value: (), offset: decision.offset, allowance: decision.allowance)
        case .failure(let error): throw error
        }
    }

    /// Gives an id to a producer (I-9).
    ///
    /// - Returns: nil where the next block of ids is not on the disk yet: the client asks again.
    package func nextProducerID(now: Timestamp) -> ProducerID? {
        let image = image
        if let grant = producerIDs.pending {
            let isDecided = grant.offset <= image.offset
            let isKept = hasKept(grant.offset, from: grant.epoch)
            if isDecided || !isKept { producerIDs.endWait(for: grant, isKept: isKept) }
        }
        switch producerIDs.take(from: image.firstProducerID(configuration)) {
        case .id(let id): return ProducerID(rawValue: id)
        case .lastOfMany(let id):
            askForProducerIDs(now: now)
            return ProducerID(rawValue: id)
        case .none:
            askForProducerIDs(now: now)
            return nil
        case .wait: return nil
        }
    }

    func askForProducerIDs(now: Timestamp) {
        guard controller.isActive else { return requestProducerIDs() }
        do throws(ClusterError) {
            let block = try controller.allocateProducerIDs(for: nodeID, epoch: epoch, now: now)
            // Another controller that has taken over gives the same block to somebody else.
            let decided = self.epoch(ofDecisionAt: block.offset)
            producerIDs.give(
                decided == nil ? nil : block.value,
                by: decided.map { ProducerIDs.Grant(offset: block.offset, epoch: $0) })
        } catch {
            producerIDs.give(nil)
        }
    }
}

extension NewTopic {
    /// A topic of the brokers' own, as their options say; nil for other names.
    ///
    /// It gets as many replicas as asked for, or as there are brokers, so that one broker alone
    /// has coordinators too. If writes would need all of too few brokers (``InternalReplication``), it stays on
    /// `onlyVoter`: the cluster needs that broker in any case.
    static func internalTopic(
        _ name: String, _ configuration: BrokerConfiguration, _ image: MetadataImage,
        onlyVoter: Int32? = nil
    ) -> NewTopic? {
        func topic(
            _ partitions: Int, _ factor: Int, leastInSync: Int, _ configs: [(String, Int)]
        ) -> NewTopic {
            var topic = NewTopic(
                name: name, partitionCount: Int32(partitions),
                replicationFactor: Int16(max(1, min(factor, image.brokers.count))),
                configs: [(name: "cleanup.policy", value: "compact")]
                    + configs.map { (name: $0.0, value: String($0.1)) })
            topic.isOwn = true
            let replication = InternalReplication(wanted: factor, leastInSync: leastInSync)
            if let onlyVoter, image.brokers[onlyVoter] != nil, image.brokers.count > 1,
                replication.factor(brokers: image.brokers.count) == nil
            {
                topic.assignments = (0..<topic.partitionCount).map { ($0, [onlyVoter]) }
                (topic.partitionCount, topic.replicationFactor) = (-1, -1)
            }
            return topic
        }
        switch name {
        case TopicName.consumerOffsets:
            let settings = TopicConfigurations(
                image, on: configuration.nodeID, given: configuration)
            return topic(
                configuration.offsets.partitionCount,
                configuration.offsets.replicationFactor,
                leastInSync: settings.common.minInsyncReplicas,
                [("segment.bytes", configuration.offsets.segmentBytes)])
        case TopicName.transactionState:
            return topic(
                configuration.transactions.partitionCount,
                configuration.transactions.replicationFactor,
                leastInSync: configuration.transactions.minInsyncReplicas,
                [
                    ("segment.bytes", configuration.transactions.segmentBytes),
                    ("min.insync.replicas", configuration.transactions.minInsyncReplicas),
                ])
        default: return nil
        }
    }
}
