import Telemetry

extension MetadataImage {
    /// The estimated size in bytes of the metadata that clients can add to, including the partitions' replicas.
    package var byteCount: Int {
        topics.byteCount + configsByteCount + quotas.byteCount + acls.byteCount + kept.byteCount
            + lakeTables.byteCount
    }
}

extension TopicTable {
    /// About what a partition takes, in bytes, most of it for its replica: a hundred thousand that
    /// were never written were seen to take 204 to 219 MiB.
    package static let partitionByteCount = 2304

    /// About what a topic takes with so many partitions, in bytes.
    package static func byteCount(of name: String, partitions: Int) -> Int {
        1024 + 3 * name.keptByteCount + partitions * partitionByteCount
    }
}

extension TopicImage {
    /// About what it takes with its partitions, in bytes.
    package var byteCount: Int { TopicTable.byteCount(of: name, partitions: allPartitions.count) }
}

extension ConfigResource {
    /// About what its configs take, in bytes; nothing where there are none.
    package func byteCount(of values: [String: String]) -> Int {
        guard !values.isEmpty else { return 0 }
        return values.reduce(ownByteCount) { $0 + Self.byteCount(of: $1.key, $1.value) }
    }

    /// What a resource with configs takes besides them.
    var ownByteCount: Int { 256 + name.keptByteCount }

    /// What one config takes; nothing if it is not set.
    static func byteCount(of name: String, _ value: String?) -> Int {
        value.map { 64 + name.keptByteCount + $0.keptByteCount } ?? 0
    }
}

extension QuotaEntity {
    /// About what so many quotas of it take, in bytes; nothing where there are none.
    package func byteCount(ofQuotas count: Int) -> Int {
        guard count > 0 else { return 0 }
        let names = parts.reduce(0) { $0 + ($1.name?.keptByteCount ?? 0) }
        return 320 + names + 64 * count
    }
}
