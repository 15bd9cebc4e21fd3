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

    func contains(_ id: Int32, at now: Instant) -> Bool { ends[id].map { now < $0 } ?? false }
}
