import Iceberg
import KafkaMessages
import KafkaProtocol
import LakeColumns
import Parquet
import ServiceToolkit
import Spooling

/// What the partitions together have of one key; the times are those of its last record in each.
///
/// The key is split if it has several rows, or a newer record in another partition than that of its row.
struct SplitKeyState: SpooledFacts {
    static let width: Int = 7

    private var rowCount: Int64
    /// The oldest row, unless there is none.
    private(set) var row: (partition: Int64, id: RowID, timeMs: Int64)
    private(set) var newest: (partition: Int64, timeMs: Int64)

    init(_ facts: KeyFacts, in partition: Int32) {
        rowCount = facts.row == nil ? 0 : 1
        row = (Int64(partition), facts.row ?? RowID(epoch: 0, offset: -1), facts.timeMs)
        newest = (Int64(partition), facts.timeMs)
    }

    init(in bytes: [UInt8], from start: Int) {
        func number(_ index: Int) -> Int64 { bytes.number(start + index) }
        rowCount = number(0)
        row = (number(1), RowID(epoch: number(2), offset: number(3)), number(4))
        newest = (number(5), number(6))
    }

    var numbers: [Int64] {
        [rowCount, row.partition, row.id.epoch, row.id.offset, row.timeMs]
            + [newest.partition, newest.timeMs]
    }

    var isSplit: Bool { rowCount > 1 || rowCount == 1 && newest.timeMs > row.timeMs }

    mutating func add(later: SplitKeyState) {
        if later.rowCount > 0, rowCount == 0 || later.row.timeMs < row.timeMs { row = later.row }
        if later.newest.timeMs >= newest.timeMs { newest = later.newest }
        rowCount += later.rowCount
    }
}

extension Inspection {
    /// An answer names so many split keys, with so many bytes of each.
    private static let maxSplitKeys: Int = 20
    private static let maxKeyBytes: Int = 1024

    /// Counts the split keys, and reads the bytes of the first ones from their old rows.
    func findSplitKeys(
        among places: KeyComparison<SplitKeyState>, of files: [UpsertFile], in folder: TableFolder
    ) async throws {
        var named: [SplitKeyState] = []
        while !places.isDone {
            try await nextStep()
            let split = try places.nextKeys().values.filter(\.isSplit).sorted {
                ($0.row.partition, $0.row.id.offset) < ($1.row.partition, $1.row.id.offset)
            }
            findings.splitKeyCount += Int64(split.count)
            named += split.prefix(Self.maxSplitKeys - named.count)
        }
        for file in files where findings.splitKeys.count < named.count {
            let wanted = named.filter { $0.row.partition == file.partition }
            guard !wanted.isEmpty else { continue }
            do {
                var live = try LiveRows(file.data, without: file.deletes, in: folder)
                while !live.isAtEnd {
                    try name(wanted, in: live)
                    live.advance()
                    try await lake.runner.yield()
                }
            } catch let error as LakeError {
                note(error.reason)
            }
            try await nextStep()
        }
    }

    private func name(_ wanted: [SplitKeyState], in live: LiveRows) throws(LakeError) {
        var found: [(number: Int, places: SplitKeyState)] = []
        try live.forEachID { number, id in
            if let places = wanted.first(where: { $0.row.id == id }) {
                found.append((number, places))
            }
        }
        guard !found.isEmpty else { return }
        var rows = RowGroup(fields: TableColumns().fields.filter { $0.name == "__key" })
        try live.copy(found.map(\.number), into: &rows)
        rows.forEachValue(of: 0) { index, key in
            findings.splitKeys.append(
                AskLakeResponse.Findings.SplitKeys(
                    key: Array(key.array.prefix(Self.maxKeyBytes)),
                    partition: Int32(found[index].places.row.partition),
                    offset: found[index].places.row.id.offset,
                    newerPartition: Int32(found[index].places.newest.partition)))
        }
    }
}
