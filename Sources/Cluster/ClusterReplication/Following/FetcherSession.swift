import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol

/// A follower's side of a fetch session (KIP-227).
///
/// A request names only the partitions whose position has changed, and the leader answers only for those that have
/// something new.
struct FetcherSession: Sendable {
    private var id: Int32 = 0
    /// The number of the next request; 0 begins a session.
    private var epoch: Int32 = 0
    /// From where each partition is fetched.
    private var positions: PartitionTable<Replica.FetchPosition> = PartitionTable()
    /// What the leader does not know yet; a partition may be listed twice, or have no position any more.
    private var changed: [PartitionKey] = []
    private var forgotten: Set<PartitionKey> = []
    /// Partitions that are left out for now, and from where they will be fetched.
    private(set) var withheld: Set<PartitionKey> = []
    private var withheldPositions: [PartitionKey: Replica.FetchPosition] = [:]
    /// The topics of the last request; the next one reuses their storage, unless that request is still held.
    private var topics: [FetchRequest.Topics] = []

    /// Whether there is nothing to fetch.
    var isEmpty: Bool { positions.isEmpty }

    /// From where a partition is fetched; nil if it is not.
    func position(of key: PartitionKey) -> Replica.FetchPosition? { positions[key] }

    /// Fetches a partition from a position on; nil for no more.
    mutating func set(_ position: Replica.FetchPosition?, for key: PartitionKey) {
        guard !withheld.contains(key) else { return withheldPositions[key] = position }
        guard positions[key] != position else { return }
        positions[key] = position
        if position == nil {
            forgotten.insert(key)
        } else {
            changed.append(key)
            if changed.count > 2 * positions.entries.count {
                changed = Set(changed).filter { positions[$0] != nil }
            }
            if !forgotten.isEmpty { forgotten.remove(key) }
        }
    }

    /// Leaves these partitions out, and fetches again those that were left out before.
    ///
    /// - Returns: whether that changes what is fetched.
    mutating func withhold(_ keys: Set<PartitionKey>) -> Bool {
        guard keys != withheld else { return false }
        let stopped = positions.entries.filter { keys.contains($0.key) }
        let resumed = withheldPositions.filter { !keys.contains($0.key) }
        for (key, _) in stopped { set(nil, for: key) }
        withheld = keys
        withheldPositions = withheldPositions.filter { keys.contains($0.key) }
        for (key, position) in stopped { set(position, for: key) }
        for (key, position) in resumed { set(position, for: key) }
        return !stopped.isEmpty || !resumed.isEmpty
    }

    /// Ends the session, whose state at the leader is not known; the next request names all partitions.
    mutating func reset() {
        id = 0
        epoch = 0
        changed = positions.entries.map(\.key)
        forgotten = []
    }

    /// Makes the next request.
    mutating func request(
        by broker: Int32, brokerEpoch: Int64, _ settings: ReplicationConfiguration
    ) -> FetchRequest {
        var request = FetchRequest()
        request.replicaState.replicaId = broker
        request.replicaState.replicaEpoch = brokerEpoch
        request.maxWaitMs = settings.fetchWaitMs
        request.minBytes = 1
        request.maxBytes = settings.fetchResponseMaxBytes
        request.sessionId = id
        request.sessionEpoch = epoch
        listChanged(settings)
        request.topics = topics
        request.forgottenTopicsData = forgotten.sorted().map { key in
            FetchRequest.ForgottenTopicsData(topicId: key.topic, partitions: [key.partition])
        }
        changed.removeAll(keepingCapacity: true)
        forgotten = []
        return request
    }

    /// Notes that a request was answered in the session with this id; 0 if the leader has no room for one.
    mutating func answered(id: Int32) {
        guard id != 0 else { return reset() }
        self.id = id
        epoch = epoch == .max ? 1 : epoch + 1
    }

    /// Fills ``topics`` with the partitions that the leader must be told of.
    private mutating func listChanged(_ settings: ReplicationConfiguration) {
        // Only one list of partitions is reused: at a low rate a request names one topic, and a list for each topic could
        // grow to the size of the largest.
        var spare: [FetchRequest.Topics.Partitions] = topics.first?.partitions ?? []
        topics.removeAll(keepingCapacity: true)
        spare.removeAll(keepingCapacity: true)
        changed.sort()
        for (index, key) in changed.enumerated() where index == 0 || changed[index - 1] < key {
            guard let position = positions[key] else { continue }
            if topics.last?.topicId != key.topic {
                topics.append(.init(topicId: key.topic, partitions: exchange(&spare, with: [])))
                topics[topics.count - 1].partitions.reserveCapacity(
                    changed[index...].prefix { $0.topic == key.topic }.count)
            }
            var partition: FetchRequest.Topics.Partitions = .init(
                partition: key.partition, currentLeaderEpoch: position.leaderEpoch.rawValue,
                fetchOffset: position.offset.rawValue,
                lastFetchedEpoch: position.lastEpoch.rawValue,
                logStartOffset: position.startOffset.rawValue,
                partitionMaxBytes: settings.fetchMaxBytes)
            // Consumers that fetch from this follower wait for its high watermark, so ask to hear when it rises.
            if settings.prefersSameRack {
                partition.highWatermark = position.highWatermark.rawValue
            }
            topics[topics.count - 1].partitions.append(partition)
        }
    }
}
