package import Parquet

/// What a lake table knows of the values in one of its files without opening it; nil stands for what it does not know.
package protocol FileStatistics {
    var rowCount: Int64 { get }
    func nullCount(ofField id: Int) -> Int64?
    /// No value of the field lies outside these bounds, and none is NaN unless both are nil.
    func bounds(ofField id: Int, as type: ColumnType) -> (lower: Bound?, upper: Bound?)
    /// Whether a row with this value in the field could belong to the file's partition.
    func partitionAdmits(_ value: Bound, inField id: Int) -> Bool
}
