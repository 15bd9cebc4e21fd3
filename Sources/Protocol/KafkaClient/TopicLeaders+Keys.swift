package import KafkaProtocol

extension TopicLeaders {
    /// The sample has so many of the newest records in each of so many partitions.
    private static let sampledRecords: Int = 50
    private static let sampledPartitions: Int = 4

    /// Finds the hash with which other producers have placed the topic's newest keys.
    ///
    /// That is the hash that explains most of them, and at least three quarters, because keys that were placed in another
    /// way fit each hash by chance. In doubt it is Java's. `admits` is asked for the memory of each fetch and batch.
    ///
    /// - Returns: nil if the topic declares its hash, has one partition, or has no key that the client can read.
    package func hashOfKeys(admits: @escaping (Int) -> Bool = { _ in true }) -> KeyPartitioner? {
        guard declaredHash == nil, partitions.count > 1 else { return nil }
        let logs: [(key: Int32, value: Range<Offset>)] = ranges(
            of: partitions.filter { leaders[Int($0)] >= 0 }, .readUncommitted
        ).compactMapValues { try? $0.get() }.filter { !$1.isEmpty }.sorted { $0.key < $1.key }
        var count: Int = 0
        var fits: [Int] = KeyPartitioner.allCases.map { _ in 0 }
        for (partition, log) in logs.prefix(Self.sampledPartitions) {
            let tail: Offset = max(
                log.lowerBound, log.upperBound.advanced(by: -Self.sampledRecords))
            // A writer need not have the permission to read.
            try? ask(partition) {
                _ = try client.fetch(
                    topic: name, partition: partition, from: tail, maxWaitMs: 0, maxBytes: 1 << 16,
                    admits: admits
                ).forEachRecord(in: tail..<log.upperBound, admits: admits) { _, record in
                    guard let key = record.key else { return true }
                    count += 1
                    for (index, hash) in KeyPartitioner.allCases.enumerated()
                    where hash.partition(of: key, count: partitions.count) == partition {
                        fits[index] += 1
                    }
                    return true
                }
            }
        }
        guard count > 0 else { return nil }
        let best: Int? = fits.firstIndex { $0 == fits.max() && 4 * $0 >= 3 * count }
        return best.map { KeyPartitioner.allCases[$0] } ?? .murmur2
    }
}
