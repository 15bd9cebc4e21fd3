import Configuration
import Fields

/// What a table's settings say about the fields of its changes.
struct FieldRules {
    let functions: [String: MergeEngine.Function]
    /// Whether the row is the field `after` of Debezium's events.
    let unwraps: Bool
    /// Nil unless it unwraps.
    let placeholder: DebeziumPlaceholder?

    init(of table: TopicDefinition) {
        functions = table.functions
        unwraps = table.rows.unwraps
        placeholder = unwraps ? DebeziumPlaceholder(table.rows.placeholder) : nil
    }
}
