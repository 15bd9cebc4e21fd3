package import Encoding

/// What is to happen to one row of a table.
package struct RowChange {
    /// The statements of SQL that write rows.
    package enum Kind: String, CaseIterable {
        case insert, update, delete
    }

    /// Its position among the changes of its call.
    package let number: Int
    let kind: Kind
    /// Values by the names of their columns.
    ///
    /// An update names only the columns that it sets.
    let row: [(String, JSON)]
    /// The record of the row that an update or a delete changes; without it, the columns of the key identify the row.
    let position: RowPosition?

    /// Whether it is an update that finds its row by the key.
    package var isUpdateByKey: Bool { kind == .update && position == nil }

    /// Reads `{"insert": ROW}`, or `{"update": ROW}` or `{"delete": ROW}` with an optional `partition` and `offset`.
    package init(_ json: JSON, number: Int) throws(TableWriteError) {
        self.number = number
        let names: [String] = json.members?.map(\.0) ?? []
        guard let kind = names.lazy.compactMap(Kind.init).first,
            let row = json[kind.rawValue]?.members
        else {
            throw TableWriteError(
                .invalidRequest,
                "it must have a member insert, update or delete, which is an object")
        }
        self.kind = kind
        self.row = row
        guard names.count > 1 else {
            position = nil
            return
        }
        guard kind != .insert, names.count == 3,
            let partition = json["partition"]?.integer.flatMap(Int32.init(exactly:)),
            let offset = json["offset"]?.integer, partition >= 0, 0..<Int64.max ~= offset
        else {
            throw TableWriteError(
                .invalidRequest,
                "only an update or a delete can have further members, which are partition and offset"
            )
        }
        position = RowPosition(partition: partition, offset: offset)
    }
}
