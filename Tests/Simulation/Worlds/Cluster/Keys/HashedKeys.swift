internal import KafkaProtocol
internal import SimulationCore

/// The keys of writers that place them as Java's producer does, and what each key's last value may be.
///
/// The writers learn the number of partitions only after an error. All of it runs in the world's one thread.
final class HashedKeys: @unchecked Sendable {
    /// The last acknowledged value of each key; nil for a tombstone.
    private(set) var acknowledged: [String: String?] = [:]
    /// The values that were sent and not acknowledged; any of them may have been written, even late.
    private var doubtful: [String: [String?]] = [:]
    private var partitionCount: Int
    private let findCount: () -> Int?

    init(partitionCount: Int, findCount: @escaping () -> Int?) {
        self.partitionCount = partitionCount
        self.findCount = findCount
    }

    var keys: [String] { Set(acknowledged.keys).union(doubtful.keys).sorted() }

    func partition(of key: String) -> Int32 {
        KeyPartitioner.murmur2.partition(of: Array(key.utf8), count: partitionCount)
    }

    func refresh() { partitionCount = max(partitionCount, findCount() ?? 0) }

    /// A row with an amount, a version that mostly rises, and one of two other fields.
    func value(_ number: Int, on stage: ClusterStage) -> String {
        let (version, field) = stage.draw { (number + $0.number(in: 0..<6), $0.pick(["a", "b"])) }
        return #"{"n":\#(number),"v":\#(version),"\#(field)":\#(number)}"#
    }

    func send(_ value: String?, of key: String) { doubtful[key, default: []].append(value) }

    func acknowledge(_ value: String?, of key: String) {
        if let place = doubtful[key]?.lastIndex(of: value) { doubtful[key]?.remove(at: place) }
        acknowledged[key] = .some(value)
    }

    func mayEnd(_ key: String, with value: String?) -> Bool {
        value == acknowledged[key] ?? nil || doubtful[key]?.contains(value) == true
    }
}
