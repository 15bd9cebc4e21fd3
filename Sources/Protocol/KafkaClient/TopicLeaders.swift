package import Bytes
package import KafkaMessages
package import KafkaProtocol
import Syscalls

/// Sends requests to the leaders of one topic, so that an unavailable partition does not delay the others.
///
/// A broker that does not answer is not asked again. All partitions share one short wait for new leaders.
package final class TopicLeaders {
    package let client: KafkaClient
    package let name: String
    package let id: Uuid
    /// Whether a parent may still have records of keys that have left it.
    package let isRescaled: Bool
    /// The hash of `strom.keys.partitioner`.
    package let declaredHash: KeyPartitioner?
    /// The leader's broker id for each partition; negative if there is no leader.
    package private(set) var leaders: PartitionValues<Int32>
    /// The leader epoch and loss count of each partition, from the metadata.
    package private(set) var versions: PartitionValues<LogVersion>
    private var silent: [Int32: ClientError] = [:]
    private var waitsLeft: Int = 10

    /// The timeouts of a request that a broker answers from memory, and of any other request.
    private static let glanceMs: Int64 = 3000
    private static let requestMs: Int64 = 20_000
    private static let waitMs: Int = 50

    package init(of name: String, by client: KafkaClient) throws(ClientError) {
        let topic: TopicLayout = try client.layout(of: name, fresh: true)
        self.client = client
        self.name = name
        id = topic.id
        isRescaled = topic.isRescaled
        declaredHash = topic.declaredHash
        leaders = topic.leaders
        versions = topic.versions
    }

    /// The leaders that take a topic's records, which for a merged table are those of its input.
    package convenience init(forWritingTo name: String, by client: KafkaClient) throws(ClientError)
    {
        try self.init(of: client.layout(of: name).writtenName, by: client)
    }

    package var partitions: Range<Int32> { 0..<Int32(leaders.count) }

    /// The partition to which a key is written.
    package func partition(ofKey key: [UInt8]) -> Int32 {
        (declaredHash ?? .murmur2).partition(of: key, count: max(1, leaders.count))
    }

    /// Any partition, and one with a leader if there is one.
    package func randomPartition() -> Int32 {
        if let any = partitions.randomElement(), leaders[Int(any)] >= 0 { return any }
        return partitions.filter { leaders[Int($0)] >= 0 }.randomElement() ?? 0
    }

    /// Runs requests to the leader of a partition; none of them is repeated.
    package func ask(_ partition: Int32, _ body: () throws -> Void) throws {
        try ask(partition, forMs: Self.requestMs, body)
    }

    /// The offsets of the records that partitions have, or why that is not known.
    package func ranges(
        of partitions: [Int32], _ isolation: IsolationLevel
    ) -> [Int32: Result<Range<Offset>, ClientError>] {
        var ranges: [Int32: Result<Range<Offset>, ClientError>] = [:]
        var open = partitions
        repeat {
            let starts = offsets(.beginning, of: open, isolation)
            let ends = offsets(.end, of: open, isolation)
            for index in open {
                let missing = Result<Offset, ClientError>.failure(
                    .noLeader(topic: name, partition: index))
                ranges[index] = (starts[index] ?? missing).flatMap { start in
                    (ends[index] ?? missing).map { start..<max(start, $0) }
                }
            }
            open.removeAll { starts[$0] != nil && ends[$0] != nil }
        } while !open.isEmpty && awaitLeaders()
        return ranges
    }

    /// Looks up offsets with one request to each leader.
    ///
    /// A partition is left out if it has no record at or after the queried time, or if its leader is changing.
    package func offsets(
        _ query: OffsetQuery, of partitions: [Int32], _ isolation: IsolationLevel
    ) -> [Int32: Result<Offset, ClientError>] {
        let isEdge = query == .beginning || query == .end
        var found: [Int32: Result<Offset, ClientError>] = [:]
        for (leader, led) in Dictionary(grouping: partitions, by: { leaders[Int($0)] }) {
            do {
                try ask(led[0], forMs: isEdge ? Self.glanceMs : Self.requestMs) {
                    let told = try client.using(.broker(leader)) { broker throws(ClientError) in
                        try client.offsets(
                            query, of: led.map { PartitionName(name, $0) }, isolation: isolation,
                            at: broker, skippingErrors: isEdge)
                    }
                    for (partition, place) in told {
                        found[partition.index] = .success(place.offset)
                    }
                }
            } catch {
                let known = leader < 0 ? nil : error as? ClientError
                for index in led {
                    found[index] = .failure(known ?? .noLeader(topic: name, partition: index))
                }
            }
        }
        return found
    }

    private func ask(_ partition: Int32, forMs limitMs: Int64, _ body: () throws -> Void) throws {
        let leader = leaders[Int(partition)]
        guard leader >= 0 else { throw ClientError.noLeader(topic: name, partition: partition) }
        if let known = silent[leader] { throw known }
        do {
            try client.once(forMs: limitMs, body)
        } catch let error as ClientError {
            switch error {
            case .notReachable, .noSuchAddress, .timedOut: silent[leader] = error
            default: break
            }
            throw error
        }
    }

    /// Waits a moment, and asks for the leaders again; false if the time for that is used up.
    @discardableResult
    package func awaitLeaders() -> Bool {
        guard waitsLeft > 0 else { return false }
        waitsLeft -= 1
        Thread.sleep(milliseconds: Self.waitMs)
        guard let topic = try? client.layout(of: name, fresh: true), topic.id == id else {
            return false
        }
        // The partitions stay those that the caller has planned for, and a broker that lags may lack some.
        guard topic.leaders.count >= leaders.count else { return true }
        leaders = PartitionValues(count: leaders.count) { topic.leaders[$0] }
        versions = PartitionValues(count: versions.count) { topic.versions[$0] }
        return true
    }
}

extension MetadataResponse.Topics {
    /// The hash of its `strom.keys.partitioner`, or else that of Java's producer.
    package var hash: KeyPartitioner { KeyPartitioner(rawValue: partitioner) ?? .murmur2 }

    /// The topic to which its producers write: the input of a merged table, or else itself.
    package var writtenName: String { (name ?? "") + (isMerged ? "__in" : "") }
}
