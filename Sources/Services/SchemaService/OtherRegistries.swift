import ClusterBroker
import ClusterGroups
import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import SchemaRegistry
import ServiceToolkit

/// Detects registries outside the brokers, such as Confluent's, which elect their writer in a consumer group.
///
/// Two writers would give one id twice.
enum OtherRegistries {
    private static let group = "schema-registry"

    private static let running = RegistryFailure.permanent(
        .storeFailed(
            "Another registry writes _schemas: the group \(group) has members. "
                + "Send changes to that registry, or stop it"))
    private static let unknown = RegistryFailure.transient(
        .storeFailed("No coordinator tells whether the group \(group) has members"))

    /// Throws unless the group is known to have no members.
    static func check(with runner: ServiceRunner) async throws {
        guard let topic = runner.broker.image.topics[TopicName.consumerOffsets] else { return }
        let index = GroupCoordinator.partition(of: group, count: Int32(topic.partitions.count))
        guard let coordinator = topic.partition(index)?.leader, coordinator >= 0 else {
            throw unknown
        }
        let response: AskRegistryResponse
        if coordinator == runner.broker.nodeID {
            response = answer(on: runner.broker)
        } else {
            let result = try await runner.ask(coordinator, AskRegistryRequest(.members))
            response = try RegistryFailure.check(result, from: coordinator)
        }
        guard response.errorCode == 0 else { throw unknown }
        if response.hasMembers { throw running }
    }

    /// Answers ``RegistryOperation/members``.
    static func answer(on broker: BrokerCore) -> AskRegistryResponse {
        do throws(GroupError) {
            let partition = try broker.groups.partition(of: group, in: broker.image)
            let classic = try partition.classicGroup(group)?.members.count ?? 0
            let consumers = try partition.consumerGroup(group)?.members.count ?? 0
            return AskRegistryResponse(hasMembers: classic + consumers > 0)
        } catch {
            return AskRegistryResponse(refusing: .coordinatorNotAvailable)
        }
    }
}
