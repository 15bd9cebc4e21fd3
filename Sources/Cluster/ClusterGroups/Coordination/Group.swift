import KafkaMessages
import Syscalls

/// A group of any kind.
enum Group: Sendable {
    case classic(ClassicGroup)
    case consumer(ConsumerGroup)
    case share(ShareGroup)
    case streams(StreamsGroup)

    /// Its type and its protocol type, as ListGroups tells them.
    var kind: (type: String, protocolType: String) {
        switch self {
        case .classic(let group): ("classic", group.protocolType ?? "")
        case .consumer: ("consumer", ConsumerProtocol.type)
        case .share: (ShareGroup.type, ShareGroup.type)
        case .streams: (StreamsGroup.type, StreamsGroup.type)
        }
    }

    /// Whether nobody is in it.
    var isEmpty: Bool {
        switch self {
        case .classic(let group): group.state == .empty
        case .consumer(let group): group.members.isEmpty
        case .share(let group): group.roster.members.isEmpty
        case .streams(let group): group.members.isEmpty
        }
    }

    /// When the last member left; nil where there are members, or never were.
    var emptySince: Timestamp? {
        switch self {
        case .classic(let group):
            group.state == .empty && group.protocolType != nil ? group.stateTimestamp : nil
        case .consumer(let group): group.members.isEmpty ? group.emptySince : nil
        case .share: nil
        case .streams(let group): group.members.isEmpty ? group.emptySince : nil
        }
    }

    var stateName: String {
        switch self {
        case .classic(let group): group.state.name
        case .consumer(let group): group.stateName
        case .share(let group): group.stateName
        case .streams(let group): group.stateName
        }
    }

    var nextDeadline: Instant {
        switch self {
        case .classic(let group): group.nextDeadline
        case .consumer(let group): group.nextDeadline
        case .share(let group): group.roster.nextDeadline
        case .streams(let group): group.nextDeadline
        }
    }

    /// The topics whose offsets are in use; nil where that cannot be told, so that all are.
    var subscribedTopics: Set<String>? {
        switch self {
        case .classic(let group): group.subscribedTopics
        case .consumer(let group): group.subscribedTopics
        case .share: []
        case .streams(let group): group.subscribedTopics
        }
    }

    /// Returns the tombstones for all records of the group except its offsets.
    func tombstones(_ id: String) -> [CoordinatorRecord] {
        switch self {
        case .classic: [.classicGroup(id, nil)]
        case .consumer(let group): group.tombstones.map { .consumerGroup(id, $0) }
        case .share(let group):
            [.shareGroup(id, .partitions(nil))]
                + group.roster.tombstones.map { .shareGroup(id, .roster($0)) }
        case .streams(let group): group.tombstones
        }
    }
}

extension ClassicGroup {
    /// The topics that its members subscribe to; nil where their bytes do not tell.
    var subscribedTopics: Set<String>? {
        guard !members.isEmpty else { return [] }
        guard protocolType == ConsumerProtocol.type else { return nil }
        var topics: Set<String> = []
        for member in members {
            let metadata =
                protocolName.map { member.metadata(for: $0) } ?? member.protocols.first?.metadata
            guard let subscription = metadata.flatMap(ConsumerProtocol.subscription) else {
                return nil
            }
            topics.formUnion(subscription.topics)
        }
        return topics
    }
}
