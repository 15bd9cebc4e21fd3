import ClusterMetadata
import Configuration
import Encoding
import Telemetry

/// Warns of a throttle that has outlived its move, and now keeps a replica of this broker from catching up.
enum ForgottenThrottles {
    static func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask(everyMs: 5000) { _ in
                guard broker.isServing, broker.isClustered else { return }
                broker.brokerLog.keepAlerts(
                    find(in: broker.image, on: broker.nodeID), of: .forgottenThrottle)
            }
        ]
    }

    private static func find(in image: MetadataImage, on node: Int32) -> [NodeAlert] {
        image.configs.keys.filter { $0.kind == .topic }.sorted().compactMap { resource in
            let overrides = image.overrides(of: resource)
            guard
                ThrottledReplicas.settingNames.contains(where: { overrides[$0]?.isEmpty == false }),
                let partitions = image.topics[resource.name]?.allPartitions,
                partitions.allSatisfy({ $0.adding.isEmpty }),
                partitions.contains(where: { $0.replicas.contains(node) && !$0.isr.contains(node) })
            else { return nil }
            return NodeAlert(
                .forgottenThrottle, subject: resource.name,
                problem: "node \(node) catches up with \(resource.name) under a throttle, "
                    + "although the topic does not move",
                advice:
                    "`\(commandLine("topic reassign", resource.name, options: " --cancel"))` removes the throttle."
            )
        }
    }
}
