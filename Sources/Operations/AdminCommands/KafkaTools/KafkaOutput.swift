import Commands

/// The lines that Kafka's tools print, for scripts that cut them into words and columns.
///
/// A command prints them in the place of its own if it is called by the full name of a tool.
enum KafkaOutput {
    /// Whether the program was called as one of Kafka's tools: `strom kafka-topics`.
    static let isWanted: Bool = KafkaTool.isCalled

    /// Prints each row as a line, with tabs between its cells.
    static func print(rows: [[String]]) throws {
        try Output.print(verbatim: rows.map { $0.map(\.printableLine).joined(separator: "\t") })
    }
}
