import Bytes
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// A member of a share group (KIP-932), and the partitions that the coordinator gives it.
final class QueueMember {
    let client: KafkaClient
    let group: String
    let id: String
    /// The next heartbeat subscribes to them.
    var topics: [String] = []
    private var assignment: ShareGroupHeartbeatResponse.Assignment?
    /// The member epoch: 0 until it has joined, and -1 to leave.
    private var epoch: Int32 = 0
    private var nextHeartbeat: Instant = .now()
    /// Whether the group allows lock renewals; if not, the broker would also reject the accepts sent with a renewal.
    private(set) lazy var mayRenew: Bool =
        (try? client.configs(of: .group(group), keys: [GroupSettings.allowsRenewal]))?.first?.value?
        .lowercased() != "false"

    init(_ client: KafkaClient, group: String) {
        var random = SystemRandomNumberGenerator()
        self.client = client
        self.group = group
        id = Uuid.random(using: &random).description
    }

    /// Whether a partition is assigned to it.
    func reads(_ partition: Int32, of topicID: Uuid) -> Bool {
        assignment?.topicPartitions.contains {
            $0.topicId == topicID && $0.partitions.contains(partition)
        } ?? false
    }

    /// Sends a heartbeat if one is due, or `early`; joins if the group does not know the member.
    func keepAlive(early: Bool = false) throws(ClientError) {
        guard early || Instant.now() >= nextHeartbeat, epoch > 0 || !topics.isEmpty else { return }
        do {
            try beat()
        } catch {
            // Without a pause, a coordinator that is away would hold up every record.
            nextHeartbeat = Instant.now().advanced(byMilliseconds: ConsumeRun.refreshMs)
            throw error
        }
    }

    /// Gives the partitions to the other members at once.
    func leave() throws(ClientError) {
        guard epoch > 0 else { return }
        epoch = -1
        try beat()
    }

    private func beat() throws(ClientError) {
        var request: ShareGroupHeartbeatRequest = .init(
            groupId: group, memberId: id, memberEpoch: epoch)
        // Sending the subscription makes the response repeat the assignment, in case an earlier response was lost.
        request.subscribedTopicNames = epoch < 0 ? nil : topics
        try client.withCoordinator(of: group) { broker throws(ClientError) in
            let answer = try client.ask(request, of: .broker(broker))
            let code = ErrorCode(rawValue: answer.errorCode)
            if epoch != 0, [.unknownMemberId, .fencedMemberEpoch, .groupIdNotFound].contains(code) {
                return (epoch, assignment) = (0, nil)
            }
            try client.check(answer.errorCode, "group \(group)", answer.errorMessage)
            epoch = answer.memberEpoch
            assignment = answer.assignment ?? assignment
            nextHeartbeat = Instant.now().advanced(
                byMilliseconds: Int64(answer.heartbeatIntervalMs))
        }
    }
}
