internal import ArgumentParser

/// `strom schema`.
struct SchemaCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "schema",
        abstract: "Show and change the schemas in a schema registry.",
        discussion: """
            The commands work with any registry that has Confluent's REST API: the one given
            by --registry, by schema.registry.url in the file of --command-config, by the
            variable STROM_REGISTRY or by the profile. Otherwise they ask the broker for its
            own, and at last try http://localhost:8081.

            A subject is a list of versions of a schema. Serializers use TOPIC-value for the
            values of a topic and TOPIC-key for its keys. `strom consume --decode` and
            `strom produce --schema` read and write such records as JSON.
            """,
        subcommands: [
            SchemaList.self, SchemaGet.self, SchemaAdd.self, SchemaCheck.self, SchemaDelete.self,
            SchemaInfer.self, SchemaConfig.self, SchemaExport.self, SchemaImport.self,
        ])
}

/// The name of a subject.
///
/// An empty one would mean the whole registry in some requests.
struct SubjectName: ExpressibleByArgument {
    let text: String

    init?(argument: String) {
        guard !argument.isEmpty else { return nil }
        text = argument
    }
}

/// A version of a subject: a number from 1 on, or `latest`.
struct SchemaVersion: ExpressibleByArgument, Equatable {
    /// Nil for the latest.
    let number: Int?

    init?(argument: String) {
        number = Int32(argument).flatMap { $0 > 0 ? Int($0) : nil }
        guard number != nil || argument == "latest" || argument == "-1" else { return nil }
    }
}
