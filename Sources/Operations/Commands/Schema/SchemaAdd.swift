internal import ArgumentParser
internal import Encoding
import SchemaClient
import SchemaFormats
import Syscalls

/// `strom schema add`.
struct SchemaAdd: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "add",
        abstract: "Register a schema as the next version of a subject.",
        discussion: """
            If the subject has the schema already, nothing changes, and its version is
            printed. A reference without a version means the one that is the latest now.

            EXAMPLES
              strom schema add orders-value order.avsc
              strom schema add orders-value order.proto --reference money.proto=money:2
              strom schema add orders-key - --type avro <<< '"string"'
            """)

    @Argument(help: "The subject.")
    var subject: SubjectName

    @Argument(help: "The file with the schema, or - for standard input.")
    var file: FilePath

    @OptionGroup var source: SchemaFileOptions
    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: RegistryOptions

    func run() throws {
        let client = try options.client()
        let subject = subject.text
        let schema = try source.schema(in: file, for: subject, client)
        guard !dryRun.isOn else { return try preview(schema, under: subject, client) }
        let (id, warning) = try client.register(schema, under: subject, normalize: source.normalize)
        if let warning { Notice.print("warning: \(warning)") }
        // The registration has succeeded even if this lookup fails, for lack of permission or because a server lags.
        let version = try? client.version(of: schema, under: subject, normalize: source.normalize)
        guard options.json else {
            let versionText = version.map { "version \($0), " } ?? ""
            return try Output.print(["\(subject): \(versionText)id \(id)"])
        }
        try Output.print(
            .object([
                ("subject", .string(subject)), ("version", version.map(JSON.int) ?? .null),
                ("id", .int(id)),
            ]))
    }

    private func preview(
        _ schema: RegisteredSchema, under subject: String, _ client: RegistryClient
    ) throws {
        let version = try? client.version(of: schema, under: subject, normalize: source.normalize)
        if version == nil {
            try client.requireCompatible(schema, with: subject, normalize: source.normalize)
        }
        guard !options.json else {
            return try Output.print(
                .object([
                    ("subject", .string(subject)), ("version", version.map(JSON.int) ?? .null),
                    ("id", .null),
                ]))
        }
        try Output.print([
            "\(subject): \(version.map { "has it as version \($0)" } ?? "a version \(dryRun.words("added"))")"
        ])
    }
}
