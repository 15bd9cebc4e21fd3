import ClusterMetadata
import Syscalls

/// The brokers that were fenced a moment ago, as one loop has seen it.
struct RecentlyFenced {
    /// Longer than the second between two scans of librdkafka.
    private static let keptMs: Int64 = 2_000

    private var ends: [Int32: Instant] = [:]

    /// Notes the brokers that take part in `old`, and are fenced in `new`.
    mutating func note(from old: MetadataImage, to new: MetadataImage, at now: Instant) {
        if !ends.isEmpty { ends = ends.filter { now < $0.value } }
        for (id, broker) in new.brokers where broker.isFenced && old.brokers[id]?.isFenced == false
        {
            ends[id] = now.advanced(byMilliseconds: Self.keptMs)
        }
    }

    /// Those that are still registered and fenced.
    func brokers(in image: MetadataImage, at now: Instant) -> [BrokerImage] {
        ends.compactMap { id, end in now < end ? image.brokers[id] : nil }.filter(\.isFenced)
    }
}
