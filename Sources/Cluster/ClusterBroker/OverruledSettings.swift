import ClusterMetadata
import Configuration
import Telemetry

/// Raises alerts for startup settings that have no effect because the metadata holds another value.
///
/// The cluster-wide `min.insync.replicas` is stored in the metadata, and internal topics keep the settings that they
/// were created with. Without an alert, an operator who edits the file would believe that the change is in force.
enum OverruledSettings {
    static func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask(everyMs: 1000, first: 0) { _ in
                guard broker.isServing || !broker.configuration.roles.isBroker else { return }
                broker.brokerLog.keepAlerts(
                    find(in: broker.image, broker.configuration), of: .overruledSetting)
            }
        ]
    }

    /// An alert for each setting of a node that an image overrules.
    static func find(in image: MetadataImage, _ configuration: BrokerConfiguration) -> [NodeAlert] {
        let ofTopics = InternalTopic.all(configuration).flatMap {
            alerts(of: $0, in: image, configuration)
        }
        return (minInSync(in: image, configuration).map { [$0] } ?? []) + ofTopics
    }

    private static func minInSync(
        in image: MetadataImage, _ configuration: BrokerConfiguration
    ) -> NodeAlert? {
        guard let present = ClusterMinInSync(in: image), present.differs(from: configuration) else {
            return nil
        }
        let own = ClusterMinInSync(settingsOf: configuration).value
        let command = "`strom config set --broker all \(ClusterMinInSync.name)=\(own)`"
        return NodeAlert(
            ClusterMinInSync.name, is: own, inForce: present.value, on: configuration.nodeID,
            advice: present.origin == nil
                ? "The value for all brokers outranks the settings. Change it with \(command)."
                : "The settings of the controller count. Give all nodes the same, or run \(command)."
        )
    }

    /// The settings that were copied to an internal topic when it was created, and differ now.
    private static func alerts(
        of wanted: InternalTopic, in image: MetadataImage, _ configuration: BrokerConfiguration
    ) -> [NodeAlert] {
        let topic = wanted.name
        guard let count = image.topics[topic]?.partitions.count else { return [] }
        var alerts: [NodeAlert] = []
        func compare(
            _ setting: InternalTopic.Setting, with inForce: Int?, advice: @autoclosure () -> String
        ) {
            guard configuration.layers.given[setting.name] != nil, let inForce,
                inForce != setting.value
            else { return }
            alerts.append(
                NodeAlert(
                    setting.name, is: setting.value, inForce: inForce, on: configuration.nodeID,
                    advice: advice()))
        }
        compare(
            wanted.partitionCount, with: count,
            advice: "\(topic) keeps the partitions that it was created with. "
                + "Set \(wanted.partitionCount.name)=\(count), or remove the setting.")
        let overrides = image.overrides(of: .topic(topic))
        for (config, setting) in wanted.configs {
            compare(
                setting, with: overrides[config].flatMap { Int($0) },
                advice: "\(topic) keeps the value that it was created with. Change it with "
                    + "`strom config set --topic \(topic) \(config)=\(setting.value)`.")
        }
        return alerts
    }
}

extension NodeAlert {
    fileprivate init(_ setting: String, is own: Int, inForce: Int, on node: Int32, advice: String) {
        self.init(
            .overruledSetting, subject: setting,
            problem: "\(setting) is \(own) by the settings of node \(node), "
                + "but the cluster uses \(inForce)", advice: advice)
    }
}
