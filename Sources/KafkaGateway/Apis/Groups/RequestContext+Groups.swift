import Authorization
import Bytes
import ClusterBroker
import ClusterCoordination
import ClusterGroups
import ClusterMetadata
import Configuration
import Security
import KafkaProtocol
import LogEngine
import Syscalls

extension RequestContext {
    /// Refuses a commit in these topics if another cluster has taken them over, or may be about to.
    func checkClosure(ofGroupsIn topics: some Sequence<Uuid>) throws(GroupError) {
        guard let closure = image.closure,
            topics.contains(where: { image.closure(ofGroupsIn: $0) != nil })
        else { return }
        throw closure.phase == .closed
            ? .notAvailable : .explained(.policyViolation, closure.sentence)
    }

    /// Refuses and removes a member of a group that has offsets in topics which another cluster has taken over.
    ///
    /// Clients only log a failed automatic commit, so they would process the records that their successors get too. A
    /// refused one never leaves, and would keep the mirror from committing the group's offsets until its session ends.
    func checkClosure(ofMember member: String, of id: String, in partition: OffsetsPartition)
        throws(GroupError)
    {
        guard image.closure?.holdsTransactions == false else { return }
        let topics: [String] = try partition.committed(
            by: id, memberID: nil, memberEpoch: -1, of: nil
        )
        .value.map(\.partition.topic)
        do {
            try checkClosure(ofGroupsIn: topics.lazy.compactMap { image.topics[$0]?.id })
        } catch {
            _ = try? partition.leave(
                [(member, nil, nil)], of: id, topics: topicDirectory, now: loop.now,
                wallTime: loop.wallTime)
            throw error
        }
    }

    /// Returns the partition of `__consumer_offsets` that holds a group; throws unless this broker coordinates it.
    ///
    /// It also throws while the broker cannot follow the metadata, since another broker may have taken over and
    /// have newer offsets.
    func groups(of groupID: String) throws(GroupError) -> OffsetsPartition {
        guard loop.stance != .isWithdrawn else { throw .notCoordinator }
        return try broker.groups.partition(of: groupID, in: image)
    }

    /// As ``groups(of:)``, where the id may not be empty (G-3).
    func namedGroup(_ groupID: String) throws(GroupError) -> OffsetsPartition {
        guard !groupID.isEmpty else { throw .invalidGroupID }
        return try groups(of: groupID)
    }

    /// Throws unless the cluster has finalized `group.version` (KIP-1022) and this broker offers the
    /// protocol of KIP-848.
    func requireConsumerProtocol() throws(GroupError) {
        guard image.features[SupportedFeature.groupVersion, default: 0] >= 1,
            loop.configuration.groups.protocols.contains("consumer")
        else { throw .unsupportedVersion }
    }

    /// The existing topics, as groups see them.
    ///
    /// A regex matches only topics that this client may describe, even if other members use the same regex (N-8).
    var topicDirectory: TopicDirectory {
        let directory = broker.groupDriver.topicDirectory(of: image)
        guard let rule = accessRule else { return directory }
        return TopicDirectory(
            version: directory.version, permissions: .init(of: rule.subject, by: image.acls),
            topic: directory.topic, name: directory.name
        ) { regex throws(SearchInProgress) in
            try directory.matching(regex)?.filter { rule.allows(.describe(.topic), $0) }
        }
    }

    /// The client as the groups keep it: its address with Java's slash in front.
    var clientHost: String { "/\(connection.peerAddress.ip)" }

    /// The end of the id that a new member is given: a random UUID in its usual letters.
    var freshMemberSuffix: String { Uuid.random(using: &loop.random).hyphenated }
}

/// The names in the order of their first mention: a group is answered once, however often it is named.
func mentionedOnce(_ names: [String]) -> [String] {
    var seen: Set<String> = []
    return names.filter { seen.insert($0).inserted }
}

extension RequestContext {
    /// Returns the rescalings of those of these topics that have had one.
    func scalings(of topics: some Sequence<String>) -> [String: TopicScaling] {
        var found: [String: TopicScaling] = [:]
        var last: String = ""
        for name in topics where name != last {
            last = name
            guard image.topics[name]?.scaling != nil else { continue }
            // The loop may not have taken the image with the switch yet.
            guard let topic = broker.image.topics[name], topic.isRescaled else { continue }
            found[name] = topic.scaling
        }
        return found
    }
}
