package import ClusterBroker
package import ClusterMetadata
package import ClusterReplication
package import Configuration
import KafkaProtocol
package import KeyedTables
import LogEngine
import Telemetry

/// What a broker keeps for the readers and writers of keyed topics, and of other tables.
///
/// The service has no thread and holds no memory until a topic is read as a keyed table.
package final class KeyedTopics: Service {
    package let watch: DivergenceMonitor
    package let plans: PlanPool
    package let workspace: KeyWorkspace
    private let replacements: PendingReplacements = PendingReplacements()
    private let nodeID: Int32
    private let log: Log

    /// The service of every broker.
    package static let factory: ServiceFactory = ServiceFactory { context in
        context.configuration.roles.isBroker ? KeyedTopics(context) : nil
    }

    private init(_ context: ServiceContext) {
        nodeID = context.configuration.nodeID
        log = context.log
        workspace = KeyWorkspace(context)
        watch = DivergenceMonitor(context, workspace)
        plans = PlanPool(workspace.account, context.memory)
    }

    package func follow(
        _ replica: Replica, _ partition: PartitionImage, _ configuration: TopicConfiguration,
        in image: MetadataImage
    ) {
        if !configuration.definition.state.divergedKeys.isEmpty {
            watch.add(replica.topicID, in: image)
        }
        if configuration.definition.state.deletedRows?.pending != nil {
            replacements.add(replica.topicID, in: image)
        }
        let topic: String = replica.partition.topic
        guard replica.partition.partition.rawValue == 0, partition.leader == nodeID else { return }
        if configuration.isKeyed, let known = image.topics[topic],
            image.lacksHash(known) || image.lacksKeyForm(known)
        {
            watch.add(replica.topicID, in: image)
        }
        guard
            let warning = configuration.warning(
                about: topic, isRescaled: image.topics[topic]?.isRescaled == true)
        else { return }
        log.warning(warning)
    }

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask(everyMs: 1000) { [self] round in
                UnmarkedTables.report(on: broker)
                replacements.settle(on: broker)
                watch.proceed(on: broker)
                workspace.scans.tidy(now: round.now)
                plans.tidy(now: round.now)
            }
        ]
    }

    package func stop() { watch.stop() }
}
