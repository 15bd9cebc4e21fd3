import ClusterMetadata
package import KafkaClient
import KafkaMessages
package import Syscalls

/// Topics by a regular expression, which must match the whole name.
package enum TopicPattern {
    /// The names that match, sorted, without the internal topics.
    ///
    /// As in Kafka's tools, a comma stands between alternatives. With `sparesOwn`, it also leaves out the other topics that
    /// the brokers have made for themselves: that of the schema registry, and the inputs of merged tables.
    package static func names(
        matching pattern: String, sparesOwn: Bool = false, by client: KafkaClient
    ) throws -> [String] {
        guard let expression = RegularExpression(withAlternatives(pattern)) else {
            throw Failure(
                "invalid regular expression: \(pattern)",
                advice: "The syntax is RE2's, for example 'orders-.*' or 'orders|payments'.")
        }
        return try client.metadata(of: nil).topics.filter { !$0.isInternal }
            .filter { !sparesOwn || !$0.isMergeInput && $0.name != SchemasTopic.name }
            .compactMap(\.name).filter { expression.matches($0) }.sorted()
    }

    /// The expression with `|` for each comma but those of `{1,3}`.
    private static func withAlternatives(_ pattern: String) -> String {
        var isCount = false
        return String(
            pattern.map { character in
                if character == "{" || character == "}" { isCount = character == "{" }
                return character == "," && !isCount ? "|" : character
            })
    }

    /// The topics that are meant: a name with a character that no topic can have is a regular expression.
    package static func names(of given: [String], by client: KafkaClient) throws -> [String] {
        var names: [String] = []
        for name in given {
            guard isPattern(name) else {
                names.append(name)
                continue
            }
            let found = try self.names(matching: name, by: client)
            guard !found.isEmpty else { throw Failure.noMatch(name) }
            names += found
        }
        return names
    }

    /// Whether the text cannot be the name of a topic.
    package static func isPattern(_ text: String) -> Bool {
        !text.utf8.allSatisfy { byte in
            switch byte {
            case 0x30...0x39, 0x41...0x5a, 0x61...0x7a: true
            case UInt8(ascii: "."), UInt8(ascii: "_"), UInt8(ascii: "-"): true
            default: false
            }
        }
    }
}

extension Failure {
    /// An expression that matches no topic.
    package static func noMatch(_ pattern: String) -> Failure {
        Failure("no topic matches \(pattern)", advice: "`strom topic list` shows all topics.")
    }
}
