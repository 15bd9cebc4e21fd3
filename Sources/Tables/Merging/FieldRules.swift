import Configuration

/// What a table's settings say about the fields of its changes.
struct FieldRules {
    let functions: [String: MergeEngine.Function]
    /// Whether the row is the field `after` of Debezium's events.
    let unwraps: Bool
    /// The text that Debezium sends for a large value that has not changed; nil unless it unwraps.
    let placeholder: [UInt8]?

    init(of table: TopicDefinition) {
        functions = if case .merged(.fields(let named)?) = table.role { named } else { [:] }
        unwraps = table.rows.unwraps
        placeholder =
            unwraps ? Array((table.rows.placeholder ?? "__debezium_unavailable_value").utf8) : nil
    }
}
