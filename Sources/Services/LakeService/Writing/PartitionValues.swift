import Iceberg
import Parquet

/// The partition values of a round's rows, each of which will need a file.
struct PartitionValues {
    /// In the order of their first rows.
    private(set) var all: [PartitionValue] = []
    private var places: [PartitionValue: Int] = [:]
    /// An estimate of the memory that they and their files need.
    private(set) var byteCount: Int = 0
    private let maxBytes: Int

    /// This bounds the time of a round's uploads.
    private static let maxCount: Int = 10_000
    /// An estimate of the memory for a value, its spill bucket and its file's description, without statistics.
    private static let minValueBytes: Int = 512

    init(for destination: NewFiles) { maxBytes = destination.rowBytes / 2 }

    /// Whether further values should wait for another round.
    var isFull: Bool { all.count >= Self.maxCount || byteCount >= maxBytes }

    /// The index of a value in ``all``.
    subscript(value: PartitionValue) -> Int? { places[value] }

    /// Adds a value unless it is there, and returns its index.
    @discardableResult mutating func insert(_ value: PartitionValue) -> Int {
        if let place = places[value] { return place }
        byteCount += Self.minValueBytes
        for case .bytes(let bytes)? in value { byteCount += bytes.count }
        places[value] = all.count
        all.append(value)
        return all.count - 1
    }
}

extension PartitionSpec {
    /// Returns the leaf of each part's column, among the fields for which the spec was read.
    func sourceLeaves(in fields: [Field]) -> [Int] {
        let leaves: [Leaf] = Leaf.all(of: fields)
        return parts.compactMap { part in leaves.firstIndex { $0.id == part.source.id } }
    }

    /// Returns the value of each row; `leaves` are its ``sourceLeaves(in:)``.
    func values(of rows: borrowing RowGroup, _ leaves: [Int]) -> [PartitionValue] {
        var values: [PartitionValue] = .init(repeating: [], count: rows.rowCount)
        for (part, leaf) in zip(parts, leaves) {
            for (row, source) in rows.values(of: leaf).enumerated() {
                values[row].append(part.value(for: source))
            }
        }
        return values
    }
}
