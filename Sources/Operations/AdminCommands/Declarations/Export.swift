import Administration
internal import ArgumentParser
import ClusterMetadata
import Commands
import KafkaClient
import KafkaMessages
import KafkaProtocol
import SchemaFormats
import Security
import Syscalls

/// `strom export`.
struct Export: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        abstract: "Print the topics, permissions and settings of a cluster as a file.",
        discussion: """
            It prints YAML or JSON for `strom diff` and `strom apply`. The file has no
            password, and of a topic's settings only those that somebody has set.
            With --with-schemas, it also has schemas and the columns of tables.

            With --for-kafka, the file has no setting that Apache Kafka lacks. Each topic
            also has the values that it implies or inherits, and _schemas is listed.

            EXAMPLES
              strom export > cluster.yaml
              strom export --only topics --json > topics.json
              strom export --for-kafka > kafka.yaml
            """)

    @Option(help: ArgumentHelp("Print only this section; can be repeated.", valueName: "section"))
    var only: [Declaration.Section] = []

    @Flag(help: "Print the file for a copy of the cluster in Apache Kafka.")
    var forKafka: Bool = false

    @Flag(help: "Also print schemas and the columns of tables; this needs the brokers' HTTP.")
    var withSchemas: Bool = false

    @OptionGroup var registry: RegistryOption

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client: KafkaClient = try options.client()
        var file: Declaration = Declaration()
        for section in only.isEmpty ? Declaration.Section.allCases : only {
            do throws(ClientError) {
                try add(section, to: &file, by: client)
            } catch {
                // A cluster without an authorizer has no ACLs to declare, and MSK Serverless has only topics.
                switch error {
                case .refused(.securityDisabled, _, _) where only.isEmpty: continue
                // Who could export the other sections before need not be allowed to see these.
                case .refused where only.isEmpty && [.groups, .brokers].contains(section):
                    Notice.print("the section \(section.rawValue) is left out: \(error.message)")
                case .notSupported where only.isEmpty && section != .topics && client.usesIam:
                    continue
                default: throw error
                }
            }
        }
        if withSchemas || only.contains(.schemas) { try addSchemas(to: &file) }
        let lacksSchemas: Bool =
            file.topics?.contains { $0.kind == .table } == true
            || only.isEmpty && !forKafka && (try? client.hasTopic(SchemasTopic.name)) == true
        if !withSchemas, !only.contains(.schemas), lacksSchemas {
            Notice.print("schemas and the columns of tables are left out; --with-schemas adds them")
        }
        try Output.print(verbatim: options.json ? file.jsonLines : file.yamlLines)
        if file.topics != nil { try client.requireAllTopics() }
    }

    private func add(
        _ section: Declaration.Section, to file: inout Declaration, by client: KafkaClient
    ) throws(ClientError) {
        switch section {
        case .topics where forKafka: file.topics = try topicsForKafka(by: client)
        case .topics:
            let topics: [MetadataResponse.Topics] = try client.metadata(of: nil).topics.filter(
                PresentTopic.isOfUsers)
            file.topics = try PresentTopic.all(topics, keys: nil, by: client).map(\.declaration)
                .sorted { $0.name < $1.name }
        case .acls:
            var acls: [Acl] = try client.acls(matching: AclFilter())
            if forKafka {
                // Kafka would let a dormant ALLOW for a network grant.
                acls = try client.markingDormant(acls).filter {
                    !$0.isDormant || $0.permission == .deny
                }
            }
            file.acls = acls.map { ($0, nil) }
        case .quotas:
            file.quotas = try client.quotas(of: []).sorted { $0.entityName < $1.entityName }.map {
                ($0, nil)
            }
        case .users: file.users = try client.users().map { DeclaredUser(name: $0.name) }
        case .groups where !forKafka:
            let groups: [DeclaredSettings] = try client.configs(
                ofGroups: DeclaredSettings.groupNames(by: client)
            ).sorted { $0.key < $1.key }.map { DeclaredSettings(of: .group($0), $1) }
                .filter { !$0.configs.isEmpty }
            file.groups = groups.isEmpty && only.isEmpty ? nil : groups
        case .brokers where !forKafka:
            let all: DeclaredSettings = .init(of: .allBrokers, try client.configs(of: .allBrokers))
            file.brokers = all.configs.isEmpty && only.isEmpty ? nil : [all]
        case .groups, .brokers, .schemas: break
        }
    }

    /// The subjects of a table are left out, because its columns make them.
    private func addSchemas(to file: inout Declaration) throws {
        let services: HttpServices = HttpServices(option: registry, options: options)
        var generated: Set<String> = []
        file.topics = try file.topics?.map { topic in
            guard topic.kind == .table else { return topic }
            var table: DeclaredTopic = topic
            try services.tables(topic.name) {
                table.table = DeclaredTable(described: try $0.describe())
            }
            generated.formUnion(RecordPart.allCases.map { $0.subject(of: topic.name) })
            return table
        }
        guard only.isEmpty || only.contains(.schemas) else { return }
        file.schemas = try DeclaredSchema.all(in: services.registry(), without: generated)
    }

    private func topicsForKafka(by client: KafkaClient) throws(ClientError) -> [DeclaredTopic] {
        let metadata: MetadataResponse = try client.metadata(of: nil)
        let topics: [MetadataResponse.Topics] = metadata.topics.filter {
            $0.isListed || $0.name == SchemasTopic.name
        }
        return try PresentTopic.all(topics, keys: nil, by: client).map { present in
            var topic: DeclaredTopic = present.declarationForKafka
            // Kafka's default would leave the records of a diskless topic on one disk.
            topic.replicas = topic.replicas ?? Int16(min(3, metadata.brokers.count))
            return topic
        }.sorted { $0.name < $1.name }
    }
}

extension Declaration.Section: ExpressibleByArgument {}

extension KafkaClient {
    /// Throws if the cluster hides topics with one of these prefixes from this user.
    func requireAllTopics(under prefixes: [String] = [""]) throws {
        guard try mayHideTopics(under: prefixes) else { return }
        throw Failure(
            "this leaves out the topics that you may not describe",
            advice: "A user with DESCRIBE on all topics gets the whole answer.")
    }
}
