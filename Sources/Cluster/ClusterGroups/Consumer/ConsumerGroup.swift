import Bytes
package import Syscalls

/// A consumer group of KIP-848: its members send heartbeats, and the broker assigns.
///
/// Three epochs move one after the other. The *group epoch* counts changes of what is wanted (members,
/// subscriptions, topics). The *assignment epoch* is the group epoch for which the target assignment was
/// computed. Each *member epoch* follows when the member has let go of what its target does not have
/// and got what it does; a partition goes to its new owner only after the old one let go.
///
/// A pure state machine: what must be written leaves in ``takeRecords()``; time, topics and regular
/// expressions come in as arguments. Members of the classic protocol may be in it too (online
/// migration): for them the member epoch is the generation.
///
/// Source: KIP-848, KIP-1251; `ConsumerGroup`, `CurrentAssignmentBuilder`, `GroupMetadataManager` of Kafka 4.3.
package struct ConsumerGroup: Sendable {
    package let id: String
    package internal(set) var settings: Settings

    package internal(set) var epoch: Int32 = 0
    package internal(set) var assignmentEpoch: Int32 = 0
    /// The members in the order in which they came.
    package internal(set) var members: [Member] = [] {
        didSet { followMembers() }
    }
    var places = MemberIndex()
    var subscriptions = SubscriptionCounts()
    /// What each member is to have, by its id.
    package internal(set) var targets: [String: PartitionSet] = [:]
    /// Of the topics that somebody subscribes to; another value moves the group epoch.
    var subscriptionHash: UInt64 = 0
    /// The topics that each pattern in use matches; a new one is not in it yet.
    package internal(set) var matches: [String: Set<String>] = [:]
    /// By the ids of the members that have a pattern.
    var visibilities: [String: Visibility] = [:]
    /// The latest version of the topics against which a pattern was matched.
    var matchesVersion: Int64?
    /// Who has a partition, or has yet to let go of it.
    var owners: [Uuid: [Int32: String]] = [:]
    /// When the last member left; says nothing while there are others.
    package internal(set) var emptySince = Timestamp(rawValue: -1)
    /// Not nil once the group is to become a classic one.
    var downgrade: Downgrade?
    var records: [ConsumerGroupRecord] = []
    /// Why the epoch has moved; whoever takes the records takes these too.
    var causes: [RebalanceCause] = []
    /// The version of the topics that ``subscriptionHash`` is of; nil if other topics are subscribed to since.
    var topicsVersion: Int64?

    /// The settings of the broker, or of this group where it has its own.
    package struct Settings: Sendable, Equatable {
        package var sessionTimeoutMs: Int64 = 45_000
        package var heartbeatIntervalMs: Int32 = 5_000
        package var maxSize = Int(Int32.max)
        /// Whether it becomes a classic group when its last modern member goes (`group.consumer.migration.policy`).
        package var allowsDowngrade = true
        /// The first is the default.
        package var assignors: [PartitionAssignor] = [.uniform, .range]

        package init() {}
    }

    /// The name of its state that DescribeGroups and ListGroups tell.
    package var stateName: String {
        if members.isEmpty { return "Empty" }
        if epoch > assignmentEpoch { return "Assigning" }
        return isReconciled ? "Stable" : "Reconciling"
    }

    /// Whether each member has its target.
    var isReconciled: Bool {
        members.allSatisfy { $0.state == .stable && $0.epoch == assignmentEpoch }
    }

    /// Removes and returns what must be written before anybody is answered.
    package mutating func takeRecords() -> [ConsumerGroupRecord] {
        defer { records = [] }
        return records
    }

    /// Replaces the settings, as when those of the group were altered.
    package mutating func use(_ settings: Settings) {
        self.settings = settings
    }
}

// MARK: - Members

extension ConsumerGroup {
    /// One member of the group.
    package struct Member: Sendable, Equatable {
        package var id: String
        package var instanceID: String?
        package var rackID: String?
        package var clientID = ""
        package var clientHost = ""
        package var rebalanceTimeoutMs: Int32 = -1
        package private(set) var topicNames: Set<String> = []
        /// About what ``topicNames`` take, in bytes: too many to count with each request.
        private(set) var topicNamesByteCount = 0
        /// As the member said it; nil or empty: none.
        package var topicRegex: String?
        /// The assignor that it would like.
        package var assignor: String?
        /// Not nil for a member that speaks the classic protocol.
        package var classic: Classic?

        /// 0 before the first answer; ``leftStatically`` between a static leave and the return.
        package var epoch: Int32 = 0
        package var previousEpoch: Int32 = 0
        package var state = State.stable
        /// What it may work on.
        package var assigned = PartitionSet()
        /// What it has yet to let go of.
        package var pendingRevocation = PartitionSet()
        /// Since when it has the partitions of ``assigned`` and ``pendingRevocation``.
        package var assignmentEpochs: AssignmentEpochs = AssignmentEpochs()

        /// When it is taken for dead.
        var deadline = Instant.distantFuture
        /// When it must have let go of ``pendingRevocation``, or joined again.
        var rebalanceDeadline = Instant.distantFuture

        package static let leftStatically: Int32 = -2

        /// The regular expression that it subscribes by, if any.
        package var pattern: String? { topicRegex.flatMap { $0.isEmpty ? nil : $0 } }

        /// Replaces the names of the topics that it subscribes to.
        mutating func subscribe(to names: Set<String>) {
            topicNames = names
            topicNamesByteCount = names.keptByteCount
        }

        /// What is kept of a member of the classic protocol.
        package struct Classic: Sendable, Equatable {
            package var sessionTimeoutMs: Int32
            /// In the order in which it likes them.
            package var protocols: [ClassicProtocol]
        }

        /// A protocol name with the bytes of a subscription.
        package struct ClassicProtocol: Sendable, Equatable {
            package var name: String
            package var metadata: [UInt8]
        }
    }

    /// How far a member is on the way to its target; the numbers are those of the record.
    package enum State: Int8, Sendable {
        case stable = 0
        /// It has yet to let go of partitions.
        case unrevokedPartitions = 1
        /// It waits for partitions that others have yet to let go of.
        case unreleasedPartitions = 2
    }

    /// The member with this id.
    package func member(_ id: String) -> Member? {
        index(of: id).map { members[$0] }
    }

    func index(of id: String) -> Int? { places[id] }

    /// Updates ``places`` from ``members``.
    ///
    /// An initializer that calls another one must do so itself: Swift runs no property observers there.
    mutating func followMembers() {
        places.follow(count: members.count) { members[$0].id }
    }

    func index(ofInstance instanceID: String) -> Int? {
        members.firstIndex { $0.instanceID == instanceID }
    }

    /// The place of the member that a request names, by its id and, for a static one, by its instance id as well.
    func validated(
        _ memberID: String, instanceID: String?
    ) throws(ConsumerGroupError) -> Int {
        let place = index(of: memberID)
        guard let instanceID else {
            guard let place else { throw .unknownMember }
            return place
        }
        if let place, members[place].instanceID == instanceID { return place }
        throw index(ofInstance: instanceID) == nil ? .unknownMember : .fencedInstance
    }

    /// Replaces a member that may want other topics now.
    mutating func put(_ member: Member, at place: Int) {
        let before = members[place]
        members[place] = member
        guard member.topicNames != before.topicNames || member.pattern != before.pattern else {
            return
        }
        subscribe(member)
        unsubscribe(before)
    }

    mutating func subscribe(_ member: Member) {
        if subscriptions.add(member) { topicsVersion = nil }
    }

    mutating func unsubscribe(_ member: Member) {
        visibilities[member.id] = nil
        if subscriptions.remove(member) { topicsVersion = nil }
    }

    /// The session timeout of a member: the group's, or what a classic one asked for.
    func sessionTimeoutMs(of member: Member) -> Int64 {
        member.classic.map { Int64($0.sessionTimeoutMs) } ?? settings.sessionTimeoutMs
    }

    mutating func touch(_ place: Int, _ now: Instant) {
        members[place].deadline = now.advanced(byMilliseconds: sessionTimeoutMs(of: members[place]))
    }

    /// All topics that a member wants, by name.
    package func subscribedTopics(of member: Member) -> Set<String> {
        guard let pattern = member.pattern else { return member.topicNames }
        let hidden: Set<String> = visibilities[member.id]?.hidden ?? []
        return member.topicNames.union((matches[pattern] ?? []).subtracting(hidden))
    }

    /// All topics that somebody wants, by name.
    package var subscribedTopics: Set<String> {
        matches.values.reduce(into: Set(subscriptions.topicNames.keys)) { $0.formUnion($1) }
    }
}

/// A change of a group that must be written; nil is a tombstone.
package enum ConsumerGroupRecord: Sendable, Equatable {
    case member(String, ConsumerGroup.Member?)
    case epoch(Int32?, subscriptionHash: UInt64)
    case target(String, PartitionSet?)
    case assignmentEpoch(Int32?)
    case assignment(String, ConsumerGroup.Member?)
    case regularExpression(String, Set<String>?)

    /// Whether it takes back what was written before.
    var isTombstone: Bool {
        switch self {
        case .member(_, nil), .epoch(nil, _), .target(_, nil), .assignmentEpoch(nil),
            .assignment(_, nil), .regularExpression(_, nil):
            true
        default: false
        }
    }
}
