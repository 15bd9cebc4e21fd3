import ClusterBroker
import ClusterGroups
import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import SchemaRegistry

/// Registries outside the brokers, which elect their writer in a group.
///
/// Two writers would give one id twice.
enum OtherRegistries {
    private static let group = "schema-registry"

    private static let running = Setback.lasting(
        .storeFailed(
            "Another registry writes _schemas: the group \(group) has members. "
                + "Send changes to that registry, or stop it"))
    private static let unknown = Setback.passing(
        .storeFailed("No coordinator tells whether the group \(group) has members"))

    /// Calls `done` on the queue, with nil if the group has no members.
    static func check(with work: RegistryWork, _ done: @escaping @Sendable (Setback?) -> Void) {
        let broker = work.broker
        guard let topic = broker.image.topics[TopicName.consumerOffsets] else { return done(nil) }
        let index = GroupCoordinator.partition(of: group, count: Int32(topic.partitions.count))
        guard let coordinator = topic.partition(index)?.leader, coordinator >= 0 else {
            return done(unknown)
        }
        guard coordinator != broker.nodeID else { return done(verdict(of: answer(on: broker))) }
        work.ask(coordinator, AskRegistryRequest(.members)) { result in
            do throws(Setback) {
                done(verdict(of: try Setback.check(result, from: coordinator)))
            } catch {
                done(error)
            }
        }
    }

    /// Answers ``Question/members``.
    static func answer(on broker: BrokerCore) -> AskRegistryResponse {
        do throws(GroupError) {
            let partition = try broker.groups.partition(of: group, in: broker.image)
            let classic = try partition.classicGroup(group)?.members.count ?? 0
            let consumers = try partition.consumerGroup(group)?.members.count ?? 0
            var response = AskRegistryResponse()
            response.hasMembers = classic + consumers > 0
            return response
        } catch {
            return AskRegistryResponse(refusing: .coordinatorNotAvailable)
        }
    }

    private static func verdict(of response: AskRegistryResponse) -> Setback? {
        guard response.errorCode == 0 else { return unknown }
        return response.hasMembers ? running : nil
    }
}
