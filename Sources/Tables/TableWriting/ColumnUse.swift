import Configuration
import Encoding

/// A setting of a table that names one of its columns, and would fail without it.
struct ColumnUse {
    enum Kind { case merging, index, partitioning, vectors, expression }

    let kind: Kind
    /// The fields of structs that lead from the column to what the setting uses.
    let path: [String]

    /// Returns the uses of the column that has these names, in a table with these overrides.
    static func all(of names: [String], in overrides: [String: String]) -> [ColumnUse] {
        let topic: TopicDefinition = TopicDefinition(overrides)
        func steps(_ text: String) -> [String] { text.split(separator: ".").map(String.init) }
        var paths: [(Kind, [String])] = topic.rows.partitioning.map {
            (.partitioning, steps($0.column))
        }
        paths += topic.rows.vectors.map { (.vectors, steps(String($0.prefix { $0 != ":" }))) }
        for field in topic.index?.fields ?? [] where field.path[0] == "value" {
            paths.append((.index, Array(field.path.dropFirst())))
        }
        switch topic.role {
        case .merged(.versioned(let path)?): paths.append((.merging, path))
        case .merged(.fields(let functions)?): paths += functions.keys.map { (.merging, [$0]) }
        default: break
        }
        let definition: JSON? = overrides[TopicSettings.definitionName].flatMap {
            JSON(reading: Array($0.utf8))
        }
        // Flink stores an expression with each name in backticks, and a dot before that of an inner field.
        for (property, value) in definition?.members ?? [] where property.hasPrefix("schema.") {
            let text: String = value.string ?? ""
            if property.hasSuffix(".rowtime") { paths.append((.expression, [text])) }
            guard property.hasSuffix(".expr") else { continue }
            let pieces: [Substring] = text.split(separator: "`", omittingEmptySubsequences: false)
            for index in stride(from: 1, to: pieces.count, by: 2) where pieces[index - 1] != "." {
                paths.append((.expression, [String(pieces[index])]))
            }
        }
        return paths.filter { $1.first.map(names.contains) == true }.map {
            ColumnUse(kind: $0, path: Array($1.dropFirst()))
        }
    }

    /// The error for a statement that would `change` the column, such as "dropped".
    func refusal(of column: String, in table: String, _ change: String) -> TableWriteError {
        func removal(_ setting: String) -> (String, String) {
            (
                setting,
                "Take it out of that setting first: `strom config set --topic \(table) \(setting)=...`."
            )
        }
        let (user, advice): (String, String) =
            switch kind {
            case .merging: removal(TopicSettings.mergeName)
            case .index: removal(IndexedField.setting)
            case .vectors: removal("strom.lake.vectors")
            case .partitioning where change == "dropped": removal("strom.lake.partition.by")
            case .partitioning: ("strom.lake.partition.by", "Add a column of the new type instead.")
            case .expression:
                (
                    "a computed column or the watermark in Flink",
                    "Alter the table in Flink, or remove all that Flink has declared: `strom config delete --topic \(table) \(TopicSettings.definitionName)`."
                )
            }
        return TableWriteError(
            .conflict, "the column \(column) cannot be \(change), because \(user) uses it",
            advice: advice)
    }
}
