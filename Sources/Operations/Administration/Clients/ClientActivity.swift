package import Encoding
package import KafkaClient
import KafkaMessages
import KafkaProtocol

/// What the clients of all brokers did during the same few seconds.
package struct ClientActivity {
    /// Which traffic counts.
    package struct Scope {
        package var sampleMs: Int32
        package var topic: String?
        /// A partition of the topic; nil for all.
        package var partition: Int32?

        /// Brokers refuse longer samples.
        package static let sampleRangeMs: ClosedRange<Int64> = 100...10_000

        package init(sampleMs: Int32, topic: String? = nil, partition: Int32? = nil) {
            self.sampleMs = sampleMs
            self.topic = topic
            self.partition = partition
        }
    }

    /// The traffic of a partition, or of a whole topic, at all brokers.
    package struct Place {
        package let topic: String
        package let partition: Int32?
        package let rates: ClientRates

        var json: JSON {
            JSON.object([("topic", .string(topic))])
                .with(partition.map { [("partition", JSON($0))] } ?? []).with(rates.members)
        }
    }

    package let scope: Scope
    private(set) var connections: [ClientConnection] = []
    private var counted: [DescribeClientsResponse.Partitions] = []
    /// The brokers whose clients are not known, and why.
    package private(set) var missing: [(broker: Int32, reason: String)] = []

    /// Has all brokers count at the same time, and waits for them.
    package init(_ scope: Scope, by client: KafkaClient) throws(ClientError) {
        if let topic = scope.topic {
            let count: Int = try client.topic(topic).partitions.count
            if let partition = scope.partition, !(0..<count).contains(Int(partition)) {
                throw .refused(
                    .unknownTopicOrPartition, subject: "topic \(topic)",
                    message: "It has no partition \(partition).")
            }
        }
        try self.init(scope, group: nil, by: try BrokerPoll(client, topics: []))
    }

    /// With a group, the brokers name only its members and the throttled clients.
    init(_ scope: Scope, group: String?, by poll: BrokerPoll) throws(ClientError) {
        self.scope = scope
        let request: DescribeClientsRequest = .init(
            sampleMs: scope.sampleMs, topic: scope.topic, partition: scope.partition ?? -1,
            group: group)
        var posted: [Int32: PostedRequest<DescribeClientsRequest>] = [:]
        var reasons: [Int32: String] = [:]
        // Brokers that do not answer are found first, so that the others count during the same time.
        poll.visit { _ in }
        poll.visit { broker in
            let connection: BrokerConnection = try poll.client.connection(to: .broker(broker))
            if connection.offers(DescribeClientsRequest.self) {
                posted[broker] = try poll.client.post(request, to: connection)
            } else {
                reasons[broker] = "it runs Apache Kafka, or Strom before 0.6.0"
            }
        }
        var refusal: ClientError?
        for broker in poll.brokers {
            guard let request = posted[broker] else {
                missing.append((broker, reasons[broker] ?? "it does not answer"))
                continue
            }
            do throws(ClientError) {
                let told: DescribeClientsResponse = try poll.client.answer(to: request)
                try poll.client.check(told.errorCode, "the cluster", told.errorMessage)
                connections += told.connections.map { ClientConnection(broker: broker, told: $0) }
                counted += told.partitions
            } catch {
                if case .refused(.clusterAuthorizationFailed, _, _) = error { refusal = error }
                missing.append((broker, error.message))
            }
        }
        if let refusal { throw refusal }
    }

    /// The connections that pass the filter, summed by `grouping`, the busiest first.
    package func clients(
        by grouping: ClientSum.Grouping, matching filter: ClientFilter = ClientFilter()
    ) -> [ClientSum] {
        let chosen: [ClientConnection] = connections.filter(filter.matches)
        let groups: [[ClientConnection]] =
            grouping == .connection
            ? chosen.map { [$0] } : Array(Dictionary(grouping: chosen, by: grouping.key).values)
        return groups.map { ClientSum($0, sampleMs: scope.sampleMs) }.sorted {
            ($1.rates.weight.0, $1.rates.weight.1, $0.order)
                < ($0.rates.weight.0, $0.rates.weight.1, $1.order)
        }
    }

    /// The clients that have written or read records, the busiest first.
    package func busiest(by grouping: ClientSum.Grouping) -> [ClientSum] {
        clients(by: grouping).filter { $0.rates.weight.0 > 0 }
    }

    /// The partitions with traffic, the busiest first.
    package var partitions: [Place] { places { $0.partition } }

    /// The topics with traffic, the busiest first.
    package var topics: [Place] { places { _ in nil } }

    private func places(_ partition: (DescribeClientsResponse.Partitions) -> Int32?) -> [Place] {
        Dictionary(grouping: counted) { PartitionName($0.topic, partition($0) ?? -1) }
            .sorted { $0.key < $1.key }
            .map { name, parts in
                Place(
                    topic: name.topic, partition: name.index < 0 ? nil : name.index,
                    rates: ClientRates(
                        parts.map { ($0.bytesIn, $0.bytesOut, $0.recordsIn, 0) },
                        sampleMs: scope.sampleMs))
            }
            .sorted { $0.rates.weight > $1.rates.weight }
    }

    /// The answer of `strom clients`.
    package func json(of clients: [ClientSum], limit: Int) -> JSON {
        json([
            ("total", JSON(clients.count)), ("clients", .array(clients.prefix(limit).map(\.json))),
        ])
    }

    /// The answer of `strom top`, with so many entries in each list.
    package func top(limit: Int) -> JSON {
        json([
            ("partitions", .array(partitions.prefix(limit).map(\.json))),
            ("topics", .array(topics.prefix(limit).map(\.json))),
            ("users", .array(busiest(by: .user).prefix(limit).map(\.json))),
            ("clients", .array(busiest(by: .connection).prefix(limit).map(\.json))),
        ])
    }

    private func json(_ members: [(String, JSON)]) -> JSON {
        let brokers: [JSON] = missing.map {
            .object([("broker", JSON($0.broker)), ("reason", .string($0.reason))])
        }
        return .object(
            [("sampleMs", JSON(scope.sampleMs))] + members + [("missing", .array(brokers))])
    }
}
