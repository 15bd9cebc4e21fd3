/// The commands that stand in for Kafka's tools, and that keep their defaults and their output.
package enum KafkaTool {
    /// Whether the program was called by the full name of a tool: `strom kafka-topics`.
    package static let isCalled: Bool =
        LeadingOptions.moved(Arguments.all()).first?.hasPrefix("kafka-") ?? false
}
