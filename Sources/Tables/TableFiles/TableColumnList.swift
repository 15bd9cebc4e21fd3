package import Encoding
package import TableWriting

/// The columns of an existing table that a row can have, from the table's description.
package struct TableColumnList {
    /// The key's columns that the value does not repeat, and then those of the value.
    package private(set) var columns: [DeclaredColumn] = []
    /// The names among them of the primary key's columns.
    package private(set) var key: [String] = []
    /// Whether the value has columns, and not only bytes.
    package let hasSchema: Bool
    let isEmpty: Bool
    /// Whether the columns that a file lacks keep their values.
    let keepsColumns: Bool
    let topic: String
    /// Whether it combines the rows of a key.
    let merges: Bool
    /// How it stores its rows; nil if its columns come from its producers, so that a load cannot widen them.
    let format: SchemaGenerator?

    package init(_ description: JSON) {
        let all: [JSON] = description["columns"]?.items ?? []
        let values: [JSON] = all.filter { $0["part"]?.string == "value" }
        hasSchema = !values.isEmpty
        keepsColumns = description["keepsColumns"]?.boolean == true
        topic = description["topic"]?.string ?? ""
        merges = description["merge"]?.string?.isEmpty == false
        format = description["format"]?.string.flatMap(SchemaGenerator.init(rawValue:))
        isEmpty = (description["partitions"]?.items ?? []).allSatisfy {
            $0["startOffset"]?.integer == $0["endOffset"]?.integer
        }
        let given: [String] = description["key"]?.items?.compactMap(\.string) ?? []
        for name in given.isEmpty && !hasSchema ? ["__key"] : given {
            let steps: [Substring] = name.split(separator: ".", maxSplits: 1)
            let outer: JSON? = all.first { $0["name"]?.string == String(steps[0]) }
            guard
                let field = steps.count == 1
                    ? outer
                    : outer?["fields"]?.items?.first(where: {
                        $0["name"]?.string == String(steps[1])
                    })
            else { continue }
            if !given.isEmpty { key.append(field["twin"]?.string ?? name) }
            guard field["twin"]?.string == nil else { continue }
            var column: DeclaredColumn = DeclaredColumn(described: field)
            column.aliases.append(exchange(&column.name, with: name))
            columns.append(column)
        }
        columns +=
            hasSchema
            ? values.map(DeclaredColumn.init(described:))
            : [DeclaredColumn(name: "__value", kind: .binary)]
    }

    /// Returns the column that a name in a file means.
    func column(named name: String) -> DeclaredColumn? {
        DeclaredColumn.find(name, among: columns).map { columns[$0] }
    }
}
