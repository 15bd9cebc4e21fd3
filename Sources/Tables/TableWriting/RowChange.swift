package import Encoding

/// What is to happen to one row of a table.
package struct RowChange {
    /// The statements of SQL that write rows.
    package enum Kind: String, CaseIterable {
        case insert, update, delete
    }

    /// Its position among the changes of its call.
    package let number: Int
    package let kind: Kind
    /// Where the body of the call has the object with its values, by the names of their columns.
    ///
    /// An update names only the columns that it sets.
    let row: Range<Int>
    /// The record of the row that an update or a delete changes; without it, the columns of the key identify the row.
    let position: RowPosition?

    /// Whether it is an update that finds its row by the key.
    package var isUpdateByKey: Bool { kind == .update && position == nil }

    /// Reads `{"insert": ROW}`, or `{"update": ROW}` or `{"delete": ROW}` with an optional `partition` and `offset`.
    package init(_ scanner: inout JSONScanner, number: Int) throws(TableWriteError) {
        self.number = number
        var found: (kind: Kind, row: Range<Int>)?
        var others: [(String, JSON)] = []
        var hasMore: Bool = scanner.enter("{")
        while hasMore {
            let name: Range<Int> = scanner.name()
            let text: String = scanner.text(name)
            if found == nil, let kind = text == "insert" ? .insert : Kind(rawValue: text),
                scanner.peek() == "{"
            {
                found = (kind, scanner.value())
            } else {
                others.append((text, scanner.tree(.exact)))
            }
            hasMore = scanner.hasMore(before: "}")
        }
        guard let found else {
            throw TableWriteError(
                .invalidRequest,
                "it must have a member insert, update or delete, which is an object")
        }
        (kind, row) = found
        guard !others.isEmpty else {
            position = nil
            return
        }
        guard kind != .insert, others.count == 2, case let json = JSON.object(others),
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
