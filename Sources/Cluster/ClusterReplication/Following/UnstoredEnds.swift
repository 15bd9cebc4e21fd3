import ClusterMetadata
import KafkaProtocol

/// The partitions of a fetcher whose records are not on the disk yet, and the offsets that have to be.
///
/// A partition comes and goes with each fetch, so it keeps its entry until it is forgotten.
struct UnstoredEnds {
    private var ends: PartitionTable<Offset?> = PartitionTable()
    private(set) var count: Int = 0

    var all: [(key: PartitionKey, end: Offset)] {
        ends.entries.compactMap { key, end in end.map { (key, $0) } }
    }

    subscript(key: PartitionKey) -> Offset? {
        get { ends[key] ?? nil }
        set {
            count += (newValue == nil ? 0 : 1) - (self[key] == nil ? 0 : 1)
            ends[key] = .some(newValue)
        }
    }

    mutating func forget(_ key: PartitionKey) {
        self[key] = nil
        ends[key] = nil
    }
}
