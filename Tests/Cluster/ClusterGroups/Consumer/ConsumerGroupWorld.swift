import Bytes
import ClusterMetadata
import Syscalls
import Testing

@testable import ClusterGroups

/// A group, the topics that there are, and clients that do what they are told.
struct ConsumerGroupWorld {
    struct Client {
        var epoch: Int32 = 0
        var instance: String?
        var given = PartitionSet()
        var owned = PartitionSet()
    }

    var group = ConsumerGroup(id: "g", settings: .init())
    var clients: [String: Client] = [:]
    var written: [ConsumerGroupRecord] = []
    private var topics: [String: Int32]
    private var milliseconds: Int64 = 0
    private var version: Int64 = 0
    private var hidden: [String: Set<String>] = [:]
    private var permissions: TopicDirectory.Permissions?
    /// Heartbeats for which there was nothing to do.
    private(set) var steadyCount = 0
    /// How often the group looked up a topic, and had a pattern matched.
    private let looks = Lock((topics: 0, patterns: 0))

    init(topics: [String: Int32]) {
        self.topics = topics
    }

    /// How often the group looked up a topic, and had a pattern matched, since the last call.
    func takeLooks() -> (topics: Int, patterns: Int) {
        looks.withLock { looks in
            defer { looks = (0, 0) }
            return looks
        }
    }

    var now: Instant { Instant(nanoseconds: milliseconds * 1_000_000) }

    /// Changes the ACLs, so that a member may describe all topics but these.
    mutating func hide(_ topics: Set<String>, from member: String) {
        hidden[member] = topics
        permissions = TopicDirectory.Permissions(of: nil, by: AclTable())
    }

    private var directory: TopicDirectory { directory(for: "") }

    private func directory(for member: String) -> TopicDirectory {
        let hidden = hidden[member] ?? []
        let topics = topics
        let looks = looks
        return TopicDirectory(
            version: version, permissions: permissions,
            topic: { name in
                looks.withLock { $0.topics += 1 }
                return topics[name].map { (Self.id(of: name), $0) }
            },
            name: { id in topics.keys.first { Self.id(of: $0) == id } },
            matching: { regex in
                looks.withLock { $0.patterns += 1 }
                return regex == "("
                    ? nil : Set(topics.keys.filter { $0.hasPrefix(regex) }).subtracting(hidden)
            })
    }

    static func id(of name: String) -> Uuid {
        Uuid(high: 7, low: UInt64(name.utf8.reduce(0) { $0 * 31 + Int($1) }))
    }

    func partitions(_ named: [String: [Int32]]) -> PartitionSet {
        PartitionSet(named.map { (Self.id(of: $0.key), $0.value) })
    }

    mutating func setTopic(_ name: String, _ count: Int32?) {
        topics[name] = count
        version += 1
    }

    mutating func wait(_ milliseconds: Int64) {
        self.milliseconds += milliseconds
        group.tick(topics: directory, now: now, wallTime: Timestamp(rawValue: self.milliseconds))
        written += group.takeRecords()
    }

    @discardableResult mutating func join(
        _ id: String, _ names: String..., instance: String? = nil,
        rebalanceTimeoutMs: Int32 = 30_000
    ) throws -> ConsumerHeartbeatAnswer {
        try join(id, names, instance: instance, rebalanceTimeoutMs: rebalanceTimeoutMs)
    }

    /// Joins with names and perhaps a pattern; the topics that begin so match it.
    @discardableResult mutating func join(
        _ id: String, _ names: [String], pattern: String? = nil, instance: String? = nil,
        rebalanceTimeoutMs: Int32 = 30_000
    ) throws -> ConsumerHeartbeatAnswer {
        var request = ConsumerHeartbeat()
        request.memberID = id
        request.instanceID = instance
        request.topicNames = Set(names)
        request.topicRegex = pattern
        request.rebalanceTimeoutMs = rebalanceTimeoutMs
        request.owned = PartitionSet()
        var client = Client()
        client.instance = instance
        return try send(request, client)
    }

    @discardableResult mutating func beat(
        _ id: String, epoch: Int32? = nil, owned: PartitionSet? = nil, host: String = "",
        pattern: String? = nil
    ) throws -> ConsumerHeartbeatAnswer {
        let client = clients[id] ?? Client()
        var request = ConsumerHeartbeat()
        request.memberID = id
        request.instanceID = client.instance
        request.epoch = epoch ?? max(client.epoch, 1)
        request.owned = owned
        request.clientHost = host
        request.topicRegex = pattern
        return try send(request, client)
    }

    /// Goes on with what compaction leaves of the records: the last of each kind and name.
    mutating func restart() {
        var seen: Set<[String]> = []
        written = written.reversed().filter { seen.insert($0.key).inserted }.reversed()
        group = ConsumerGroup(id: "g", settings: .init())
        for record in written { group.replay(record) }
        group.beginService(now: now)
    }

    /// Takes over what was given, lets go of the rest, and says so.
    @discardableResult mutating func confirm(_ id: String) throws -> ConsumerHeartbeatAnswer {
        var client = try #require(clients[id])
        client.owned = client.given
        clients[id] = client
        return try beat(id, owned: client.owned)
    }

    mutating func leave(_ id: String, epoch: Int32) throws {
        var request = ConsumerHeartbeat()
        request.memberID = id
        request.instanceID = clients[id]?.instance
        request.epoch = epoch
        try group.leave(
            request, topics: directory, now: now, wallTime: Timestamp(rawValue: milliseconds))
        written += group.takeRecords()
        if epoch == -1 { clients[id] = nil }
    }

    mutating func settle(_ ids: String...) throws {
        for _ in 0..<6 {
            for id in ids {
                try beat(id)
                try confirm(id)
            }
        }
    }

    /// Clients whose group took them out stop working, as they would after the next heartbeat.
    mutating func forgetTakenOut() {
        clients = clients.filter { group.member($0.key) != nil }
    }

    var hasNoDoubleOwner: Bool {
        var seen = PartitionSet()
        for client in clients.values {
            guard seen.isDisjoint(with: client.owned) else { return false }
            seen = seen.union(client.owned)
        }
        return true
    }

    private mutating func send(
        _ request: ConsumerHeartbeat, _ client: Client
    ) throws -> ConsumerHeartbeatAnswer {
        let directory = directory(for: request.memberID)
        var shortcut = group
        let steady = shortcut.steadyHeartbeat(request, topics: directory, now: now)
        let found =
            try steady != nil
            ? nil
            : PatternMatches(
                of: request.topicRegex ?? group.member(request.memberID)?.pattern, in: directory)
        let answer = try group.heartbeat(request, topics: directory, found: found, now: now)
        let records = group.takeRecords()
        if let steady {
            #expect(steady == answer, "the shortcut leads elsewhere")
            #expect(records.isEmpty, "the shortcut leads elsewhere")
            steadyCount += 1
        }
        written += records
        var client = client
        client.epoch = answer.epoch
        client.given = answer.assignment ?? client.given
        clients[answer.memberID] = client
        return answer
    }
}

extension ConsumerGroupRecord {
    /// What a later record takes the place of.
    fileprivate var key: [String] {
        switch self {
        case .member(let id, _): ["member", id]
        case .epoch: ["epoch"]
        case .target(let id, _): ["target", id]
        case .assignmentEpoch: ["assignment epoch"]
        case .assignment(let id, _): ["assignment", id]
        case .regularExpression(let regex, _): ["regular expression", regex]
        }
    }
}
