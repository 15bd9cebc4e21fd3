import Administration
internal import ArgumentParser
import Commands
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security
import Syscalls

/// `strom export`.
struct Export: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        abstract: "Print the topics, ACLs, quotas and users of a cluster as a file.",
        discussion: """
            It prints YAML or JSON for `strom diff` and `strom apply`. The file has no
            password, and of a topic's settings only those that somebody has set.

            EXAMPLES
              strom export > cluster.yaml
              strom export --only topics --json > topics.json
            """)

    @Option(help: ArgumentHelp("Print only this section; can be repeated.", valueName: "section"))
    var only: [Declaration.Section] = []

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client: KafkaClient = try options.client()
        var file: Declaration = Declaration()
        for section in only.isEmpty ? Declaration.Section.allCases : only {
            do throws(ClientError) {
                try add(section, to: &file, by: client)
            } catch {
                // A cluster without an authorizer has no ACLs to declare.
                guard only.isEmpty, case .refused(.securityDisabled, _, _) = error else {
                    throw error
                }
            }
        }
        try Output.print(verbatim: options.json ? file.jsonLines : file.yamlLines)
        if file.topics != nil { try client.requireAllTopics() }
    }

    private func add(
        _ section: Declaration.Section, to file: inout Declaration, by client: KafkaClient
    ) throws(ClientError) {
        switch section {
        case .topics:
            let topics: [MetadataResponse.Topics] = try client.metadata(of: nil).topics.filter(
                PresentTopic.isOfUsers)
            file.topics = try PresentTopic.all(topics, keys: nil, by: client).map(\.declaration)
                .sorted { $0.name < $1.name }
        case .acls: file.acls = try client.acls(matching: AclFilter()).map { ($0, nil) }
        case .quotas:
            file.quotas = try client.quotas(of: []).sorted { $0.entityName < $1.entityName }.map {
                ($0, nil)
            }
        case .users: file.users = try client.users().map(\.name)
        }
    }
}

extension Declaration.Section: ExpressibleByArgument {}

extension KafkaClient {
    /// Throws if the cluster hides topics from this user.
    func requireAllTopics() throws {
        guard try mayHideTopics() else { return }
        throw Failure(
            "this leaves out the topics that you may not describe",
            advice: "A user with DESCRIBE on all topics gets the whole answer.")
    }
}
