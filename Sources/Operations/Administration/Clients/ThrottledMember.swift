import Encoding
import KafkaClient
import KafkaMessages

/// A member of a group that a quota has held back during the last seconds.
///
/// A member fetches over connections that do not name its group. Its heartbeats tell its user, client id and host, and all
/// connections with those share a quota at each broker.
package struct ThrottledMember {
    package let id: String
    package let user: String
    package let clientID: String
    package let brokers: [Int32]

    /// Asks the brokers; none are found for a user who may not describe the cluster.
    static func all(of group: GroupDescription, by poll: BrokerPoll) -> [ThrottledMember] {
        guard !group.members.isEmpty,
            let activity = try? ClientActivity(.init(sampleMs: 0), group: group.id, by: poll)
        else { return [] }
        let byClient: [[String]: [ClientConnection]] = Dictionary(grouping: activity.connections) {
            [$0.told.clientId, $0.told.host]
        }
        return group.members.compactMap { member in
            let host: String = String(member.host.drop { $0 == "/" })
            let own: [ClientConnection] = byClient[[member.clientID, host]] ?? []
            let users: Set<String> = Set(own.filter { $0.told.group == group.id }.map(\.told.user))
            let held: [ClientConnection] = own.filter {
                $0.told.isThrottled && users.contains($0.told.user)
                    && ($0.told.produceVersion < 0 || $0.told.fetchVersion >= 0)
            }
            return held.first.map {
                ThrottledMember(
                    id: member.id, user: $0.told.user, clientID: member.clientID,
                    brokers: Set(held.map(\.broker)).sorted())
            }
        }
    }

    var json: JSON { .object([("user", .string(user)), ("brokers", JSON(ids: brokers))]) }
}
