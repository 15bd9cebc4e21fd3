import Fields
import Filtering
import Parquet

/// What a filter needs to know of a row's values.
extension RowValue {
    func encoding(in column: Column) -> FieldEncoding {
        if case .floating(let number) = self, number.isInfinite {
            return .infinity(number < 0 ? -1 : 1)
        }
        guard let integer, let unit = column.kind.unit else { return .text }
        let time = Int128(integer) * Int128(unit)
        return [.timeMillis, .timeMicros, .timeNanos].contains(column.kind)
            ? .timeOfDay(time) : .instant(time)
    }

    /// A struct, list or map without the parts that a printed record may omit or encode otherwise.
    func verbatim(among columns: [Column]) -> RowValue {
        guard case .group(let parts) = self, !columns.isEmpty else { return self }
        let zeros: [RowValue] = [.integer(0), .bytes([]), .group([])]
        return .group(
            parts.enumerated().map { index, part in
                let column = columns[index % columns.count]
                return column.losesSpelling || column.isProtobuf && zeros.contains(part)
                    ? .null : part.verbatim(among: column.parts)
            })
    }
}
