package import KafkaMessages

/// Collects one list from many brokers, without waiting for those that are down.
///
/// No request is retried, and a broker that does not answer is not asked again. Its entries are left out, as are those
/// that the client may not see.
package final class BrokerPoll {
    package let client: KafkaClient
    /// The brokers that are not fenced, by ascending id.
    package let brokers: [Int32]
    /// The topics that were asked for, as far as they exist and the client may see them.
    package let topics: [MetadataResponse.Topics]
    /// The brokers that have not answered a request, because they are unreachable or not ready.
    package private(set) var unreachable: Set<Int32> = []
    private var leaders: [PartitionName: Int32] = [:]
    private var partitionCounts: [String: Int32] = [:]
    private var isAlive: [Int32: Bool] = [:]

    /// The timeouts of the first request, which tests that a broker is alive, and of each call of `ask` in a visit.
    private static let greetingMs: Int64 = 2000
    private static let visitMs: Int64 = 10_000

    /// Fetches the brokers and the partition leaders of the named topics, or of all topics if `names` is nil.
    package init(_ client: KafkaClient, topics names: [String]?) throws(ClientError) {
        let metadata = try client.metadata(of: names)
        self.client = client
        brokers = metadata.brokers.map(\.nodeId).sorted()
        topics = metadata.topics.filter { $0.errorCode == 0 }
        noteLeaders(of: topics)
    }

    /// Learns the leaders of further topics.
    package func findLeaders(of names: [String]) throws(ClientError) {
        for batch in names.batches { noteLeaders(of: try client.metadata(of: batch).topics) }
    }

    /// The partitions of a topic whose leaders were looked for, also those that have none.
    package func partitions(of topic: String) -> [PartitionName] {
        (0..<partitionCounts[topic, default: 0]).map { PartitionName(topic, $0) }
    }

    private func noteLeaders(of topics: [MetadataResponse.Topics]) {
        for topic in topics {
            partitionCounts[topic.name ?? ""] = Int32(topic.partitions.count)
            for partition in topic.partitions where partition.leaderId >= 0 {
                leaders[PartitionName(topic.name ?? "", partition.partitionIndex)] =
                    partition.leaderId
            }
        }
    }

    /// Calls `ask` once for each chosen broker that is alive; nil chooses all brokers.
    ///
    /// `ask` must send its requests to the broker whose id it is given.
    package func visit(_ chosen: [Int32]? = nil, _ ask: (Int32) throws -> Void) {
        for broker in chosen ?? brokers {
            if isAlive[broker] == nil {
                isAlive[broker] = true
                attempt(broker, forMs: Self.greetingMs) {
                    _ = try client.cluster(from: .broker($0))
                }
            }
            if isAlive[broker] == true { attempt(broker, forMs: Self.visitMs, ask) }
        }
    }

    /// Visits the leaders of partitions, each with its partitions, in batches.
    package func visitLeaders(
        of partitions: [PartitionName], _ ask: (Int32, [PartitionName]) throws -> Void
    ) {
        for (leader, led) in Dictionary(grouping: partitions, by: { leaders[$0] ?? -1 })
        where leader >= 0 {
            for batch in led.batches { visit([leader]) { try ask($0, batch) } }
        }
    }

    private func attempt(_ broker: Int32, forMs limitMs: Int64, _ ask: (Int32) throws -> Void) {
        do {
            try client.once(forMs: limitMs) { try ask(broker) }
        } catch ClientError.damagedBatch {
            // That says nothing about the broker's other partitions.
        } catch let error as ClientError where error.isAnswer {
            if error.isRetriable { unreachable.insert(broker) }
        } catch {
            isAlive[broker] = false
            unreachable.insert(broker)
        }
    }
}

extension BrokerPoll: OffsetSource {
    package func offsets(
        _ query: OffsetQuery, of partitions: [PartitionName]
    ) -> [PartitionName: FoundOffset] {
        var found: [PartitionName: FoundOffset] = [:]
        visitLeaders(of: partitions) { leader, batch in
            let told = try client.using(.broker(leader)) { broker throws(ClientError) in
                try client.offsets(
                    query, of: batch, isolation: .readUncommitted, at: broker, skippingErrors: true)
            }
            found.merge(told) { _, new in new }
        }
        return found
    }
}
