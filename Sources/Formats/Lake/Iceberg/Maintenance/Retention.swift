import Parquet
package import Syscalls

extension TableFolder {
    /// At most 1,000 files whose rows are all older than `limit` by this column of timestamps.
    ///
    /// It may read every manifest. A file whose rows all lack a time stays.
    package func files(
        of table: TableMetadata, before limit: Timestamp, by column: String
    ) throws(TableError) -> [DataFile] {
        guard let field = table.fields.first(where: { $0.name == column }) else { return [] }
        var files: [DataFile] = []
        try forEachFile(of: table) { file in
            guard files.count < 1_000,
                let bytes = file.columns.first(where: { $0.id == field.id })?.upperBound,
                case .integer(let newest)? = Bound(singleValue: bytes, as: field.type),
                newest < Int128(limit.rawValue) * 1_000
            else { return }
            files.append(file)
            files[files.count - 1].columns = []
        }
        return files
    }
}
