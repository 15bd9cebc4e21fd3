package import Configuration

/// The values of a broker's own file that a controller's decisions depend on.
///
/// A separate controller has a file of its own, which seldom repeats the settings that Kafka reads only on brokers. So
/// each broker names them when it registers.
package struct RegisteredSettings: Sendable, Equatable {
    package static let durability: String = "strom.durability"
    package static let memory: String = "strom.memory.bytes"
    package static let deadLetterPrefix: String = "errors.deadletterqueue.topic.name.prefix"

    fileprivate var values: [String: String] = [:]

    /// Takes only the values that are set.
    package init(of configuration: BrokerConfiguration) {
        let factors: [String] = InternalTopic.all(configuration).map(\.replicationFactor.name)
        for name in [Self.durability, Self.memory, Self.deadLetterPrefix] + factors {
            values[name] = configuration.layers.given[name]
        }
    }

    /// Reads ``lines``.
    package init(lines: [String] = []) {
        for line in lines {
            guard let equals = line.firstIndex(of: "=") else { continue }
            values[String(line[..<equals])] = String(line[equals...].dropFirst())
        }
    }

    /// Each setting as `NAME=VALUE`, as requests and records have it.
    package var lines: [String] { values.map { "\($0)=\($1)" }.sorted() }
}

extension MetadataImage {
    /// The values that brokers have registered for a setting, in the order of their ids.
    package func registeredValues(of name: String) -> [String] {
        brokers.values.compactMap { broker in broker.settings.values[name].map { (broker.id, $0) } }
            .sorted { $0.0 < $1.0 }.map(\.1)
    }
}
