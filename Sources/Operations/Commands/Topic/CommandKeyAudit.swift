import Configuration
import KafkaClient
import KafkaMessages
import KeyedTables
import RecordText
import SchemaClient
import SchemaFormats
import Spooling
import Syscalls

/// What a command needs for a key audit of a topic's keys: its settings, its schemas, and room on the disk.
struct CommandKeyAudit {
    let configuration: TopicConfiguration
    let schemas: KeySchemas
    private let topic: String
    private let client: KafkaClient

    private static let maxBytes: Int = 256 << 20

    init(
        of topic: String, by client: KafkaClient, _ registry: RegistryOption,
        _ options: ClientOptions
    )
        throws
    {
        var settings: [String: String] = [:]
        for config in try client.configs(of: .topic(topic)) { settings[config.name] = config.value }
        configuration = TopicConfiguration(overrides: settings)
        let formats: TopicFormats = TopicFormats(of: topic, settings: settings)
        schemas = KeySchemas(hasNone: [.int, .long, .binaryUUID].contains(formats.keyFormat)) {
            formats.schemas(of: .key, SchemaCatalog(try registry.client(options)))
        }
        self.topic = topic
        self.client = client
    }

    /// Returns a key audit of the records that the topic has now, which has not run yet.
    func begin() throws -> KeyAudit {
        try KeyAudit(
            of: TopicLeaders(of: topic, by: client), configuration, schemas,
            maxBytes: Self.maxBytes,
            ReservedMemory { _ in }, newSpool: Spool.temporary)
    }
}
