internal import ArgumentParser
internal import Encoding
import SchemaClient
import SchemaFormats
import TableWriting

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
    @OptionGroup var options: RegistryOptions

    func run() throws {
        let client = try options.client()
        let subject = subject.text
        let schema = try source.schema(in: file, for: subject, client)
        let isJSON: Bool = schema.type == SchemaType.json.rawValue
        let previous: RegisteredSchema? =
            isJSON ? try? client.schema(of: subject, version: nil) : nil
        let (id, warning) = try client.register(schema, under: subject, normalize: source.normalize)
        if let warning { Notice.print("warning: \(warning)") }
        if let previous { Self.warnOfChangedTypes(from: previous, to: schema) }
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

    /// Programs that read a lake table cannot be told that a column no longer gets the values of its member.
    private static func warnOfChangedTypes(from old: RegisteredSchema, to new: RegisteredSchema) {
        let types = [old, new].map {
            JSONShape.memberTypes(in: JSON(reading: Array($0.text.utf8)) ?? .null)
        }
        let before: [String: String] = Dictionary(types[0]) { first, _ in first }
        for (name, type) in types[1] where before[name] ?? type != type {
            Notice.print(
                "warning: \(JSON.string(name).text) has a new type. A lake table that exists cannot change a column's type, so it gets "
                    + "a second column with the suffix __2; `strom lake status` shows how to read both"
            )
        }
    }
}
