package import KafkaClient

/// Recognizes the topics that stream processors make for the state of an application, and name after its group.
package enum ApplicationTopics {
    /// Kafka Streams and Faust name them `GROUP-…-changelog`, and alike.
    package static let streamsSuffixes: [String] = [
        "-changelog", "-repartition", "-subscription-registration-topic",
        "-subscription-response-topic",
    ]

    /// Quix Streams names them `changelog__GROUP--…`.
    private static let quixPrefixes: [String] = ["changelog__", "repartition__"]

    /// The groups after which a topic may be named.
    package static func possibleGroups(of topic: String) -> [String] {
        func beginnings(of name: Substring, before separator: String) -> [String] {
            name.indices.dropFirst().filter { name[$0...].hasPrefix(separator) }.map {
                String(name[..<$0])
            }
        }
        // The topics of an unnamed join by a foreign key end in a number and `-topic`.
        let isOfJoin: Bool = topic.contains("-KTABLE-FK-JOIN-SUBSCRIPTION-")
        return (isOfJoin ? ["-topic"] : streamsSuffixes).filter(topic.hasSuffix).flatMap {
            beginnings(of: topic.dropLast($0.count), before: "-")
        }
            + quixPrefixes.filter(topic.hasPrefix).flatMap {
                beginnings(of: topic.dropFirst($0.count), before: "--")
            }
    }

    /// Those of the topics that are named after a group which exists, or which the client may not ask for.
    package static func owned(among topics: [String], by client: KafkaClient) throws(ClientError)
        -> Set<String>
    {
        var exists: [String: Bool] = [:]
        for group in Set(topics.flatMap(possibleGroups)) {
            do throws(ClientError) {
                exists[group] = try client.describeGroup(group).state != "Dead"
            } catch {
                guard error.isAnswer else { throw error }
                if case .noSuchGroup = error { exists[group] = false }
            }
        }
        return Set(topics.filter { possibleGroups(of: $0).contains { exists[$0] != false } })
    }
}
