package import Configuration
package import LakeColumns
package import Parquet
package import SchemaCore
package import SchemaFormats
package import ServiceMessages

/// One version of a topic's lake table; `TableSnapshot`, which reads it from the object store, documents the members.
package protocol LakeSnapshot: AnyObject {
    var columns: TableColumns? { get }
    var reserve: (Int) throws -> Void { get set }
    var deletedRows: OffsetRuns { get set }
    var deletionsRevision: Int64 { get }
    var hasLostOffsets: Bool { get }
    var hasUnsettledLosses: Bool { get }
    var mayLackRows: Bool { get }
    func offsets(of partition: Int32, since: Int64) throws -> Range<Int64>?
    func offsets(inFilesThat matter: (any FileStatistics) -> Bool) throws -> [Int32: RangeSet<
        Int64
    >]?
    func upsertPosition(of partition: Int32, withRowsBelow offset: Int64) throws -> Int64?
    func rewind(before end: Int64, in partition: Int32) -> Int64?
    func readKeys(
        _ range: Range<Int64>, of partition: Int32, maxBytes: Int,
        _ take: (LakeOnlyKey) throws -> Void
    ) throws -> Int64
    func read(
        _ range: Range<Int64>, of partition: Int32, maxBytes: Int, only isWanted: (Int64) -> Bool,
        into rows: inout RowGroup
    ) throws -> (offsets: [Int64], next: Int64)
    func fillDefaults(
        of rows: inout RowGroup, as evolved: TableColumns,
        _ supplier: (RecordPart) -> any TableSupplier
    ) throws
    func fillColumns(
        of rows: inout RowGroup, as evolved: TableColumns, part: RecordPart, by schema: any Schema,
        id: Int32)
}
