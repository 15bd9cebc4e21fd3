import Administration
import Configuration
import Encoding
import KafkaClient
import KafkaProtocol
import KeyedTables
import RecordText
import Syscalls

/// Refuses a rescaling that would hide rows, or make a group skip records, for a reason that the controller cannot see.
struct RescalingCheck {
    private let leaders: TopicLeaders
    private let keys: CommandKeyAudit

    private var topic: String { leaders.name }

    init(
        of topic: String, by client: KafkaClient, _ registry: RegistryOption,
        _ options: ClientOptions
    ) throws {
        leaders = try TopicLeaders(of: topic, by: client)
        keys = try CommandKeyAudit(of: topic, by: client, registry, options)
    }

    /// Returns the key audit of the topic; with `isForced` its groups do not count.
    func run(isForced: Bool) throws -> KeyAudit {
        if !isForced { try checkGroups() }
        try checkOpenTransactions()
        let keyAudit: KeyAudit = try keys.begin()
        guard !keyAudit.readsTable else {
            throw Failure(
                "the log of topic \(topic) has lost its beginning, so some rows may be only in its lake table",
                advice: "Copy its rows to a new topic instead.")
        }
        try keyAudit.run()
        // A key that is not where its hash says would be a row in no partition afterwards.
        guard keyAudit.diverged.isEmpty, keyAudit.misplacedCount == 0 else {
            throw Failure(
                keyAudit.diverged.isEmpty
                    ? "topic \(topic) has \(Count.of(keyAudit.misplacedCount, "key")) in another partition than \(keys.configuration.definition.partitioning) gives"
                    : keyAudit.diverged.problem(of: topic),
                advice: "Run `\(commandLine("topic repair-keys", topic))` first.")
        }
        return keyAudit
    }

    /// A child inherits only a committed offset.
    private func checkGroups() throws {
        let groups: [GroupSummary] = GroupSummary.all(
            reading: nil, by: try BrokerPoll(leaders.client, topics: [topic]))
        guard let group = groups.first(where: { $0.readsWithoutOffset(topic) }) else { return }
        throw Failure(
            "group \(group.listing.id) reads a partition of \(topic) without a committed offset, so it could skip records of the new ones",
            advice:
                "Wait for its commit, or stop it and reset its offsets. With auto.offset.reset=earliest, use --force."
        )
    }

    /// The key audit does not see the records from the first open transaction on, which may be older than the partitioner.
    private func checkOpenTransactions() throws {
        let all: [Int32] = Array(leaders.partitions)
        let stable = leaders.ranges(of: all, .readCommitted)
        let whole = leaders.ranges(of: all, .readUncommitted)
        let hash: KeyPartitioner = try leaders.client.topic(topic).hash
        for partition in all {
            guard var next = try stable[partition]?.get().upperBound,
                let end = try whole[partition]?.get().upperBound
            else { continue }
            let keyFilter: PartitionKeyFilter = PartitionKeyFilter(
                hash, partition: partition, of: all.count)
            while next < end {
                next = try leaders.client.fetch(
                    topic: topic, partition: partition, from: next, maxWaitMs: 500,
                    maxBytes: 1 << 20, isolation: .readUncommitted
                ).read(next..<end, reserving: ReservedMemory { _ in }) { _, record in
                    guard record.value != nil, !keyFilter.has(record) else { return true }
                    throw Failure(
                        "an open transaction holds back a key in another partition of \(topic) than \(hash) gives",
                        advice: "Let it end, and run `\(commandLine("topic repair-keys", topic))`.")
                }
            }
        }
    }
}
