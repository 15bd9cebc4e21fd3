import ClusterAlerts
import ClusterMetadata
import Configuration
import KafkaProtocol
import Syscalls

/// Warns of settings that have no effect, because the metadata keeps the value of an earlier start.
enum OverruledSettings {
    static var tasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: 1000, first: 0) { broker, _ in
                guard broker.isServing || !broker.configuration.roles.isBroker else { return }
                broker.brokerLog.keepAlerts(
                    find(in: broker.image, broker.configuration), of: .overruledSetting)
            }
        ]
    }

    /// An alert for each setting of a node that an image overrules.
    static func find(in image: MetadataImage, _ configuration: BrokerConfiguration) -> [NodeAlert] {
        let ofTopics = copied.compactMap { $0.alert(in: image, configuration) }
        return (leastInSync(in: image, configuration).map { [$0] } ?? []) + ofTopics
    }

    private static func leastInSync(
        in image: MetadataImage, _ configuration: BrokerConfiguration
    ) -> NodeAlert? {
        guard let present = LeastInSync(in: image), present.differs(from: configuration) else {
            return nil
        }
        let own = LeastInSync(settingsOf: configuration).value
        let command = "`strom config set --broker all \(LeastInSync.name)=\(own)`"
        return NodeAlert(
            LeastInSync.name, is: own, inForce: present.value, on: configuration.nodeID,
            advice: present.origin == nil
                ? "The value for all brokers outranks the settings. Change it with \(command)."
                : "The settings of the controller count. Give all nodes the same, or run \(command)."
        )
    }

    /// A setting that is copied to one of the brokers' own topics when that is created.
    private struct Copied {
        let setting: String
        let topic: String
        /// The topic's config; nil for the number of its partitions.
        let config: String?
        let value: @Sendable (BrokerConfiguration) -> Int

        func alert(in image: MetadataImage, _ configuration: BrokerConfiguration) -> NodeAlert? {
            guard configuration.layers.given[setting] != nil,
                let count = image.topics[topic]?.partitions.count
            else { return nil }
            let own = value(configuration)
            guard let config else {
                guard count != own else { return nil }
                return NodeAlert(
                    setting, is: own, inForce: count, on: configuration.nodeID,
                    advice: "\(topic) keeps the partitions that it was created with. "
                        + "Set \(setting)=\(count), or remove the setting.")
            }
            guard let present = image.overrides(of: .topic(topic))[config].flatMap({ Int($0) }),
                present != own
            else { return nil }
            return NodeAlert(
                setting, is: own, inForce: present, on: configuration.nodeID,
                advice: "\(topic) keeps the value that it was created with. Change it with "
                    + "`strom config set --topic \(topic) \(config)=\(own)`.")
        }
    }

    private static let copied = [
        Copied(
            setting: "offsets.topic.num.partitions", topic: TopicName.consumerOffsets, config: nil
        ) { $0.offsets.partitionCount },
        Copied(
            setting: "offsets.topic.segment.bytes", topic: TopicName.consumerOffsets,
            config: "segment.bytes"
        ) { $0.offsets.segmentBytes },
        Copied(
            setting: "transaction.state.log.num.partitions", topic: TopicName.transactionState,
            config: nil
        ) { $0.transactions.partitionCount },
        Copied(
            setting: "transaction.state.log.segment.bytes", topic: TopicName.transactionState,
            config: "segment.bytes"
        ) { $0.transactions.segmentBytes },
        Copied(
            setting: "transaction.state.log.min.isr", topic: TopicName.transactionState,
            config: LeastInSync.name
        ) { $0.transactions.minInsyncReplicas },
    ]
}

extension NodeAlert {
    fileprivate init(_ setting: String, is own: Int, inForce: Int, on node: Int32, advice: String) {
        self.init(
            .overruledSetting, subject: setting,
            problem: "\(setting) is \(own) by the settings of node \(node), "
                + "but the cluster uses \(inForce)", advice: advice)
    }
}
