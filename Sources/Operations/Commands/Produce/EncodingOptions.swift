internal import ArgumentParser
import RecordText
import SchemaClient
import SchemaFormats

/// The options of `strom produce` for records with schemas.
struct EncodingOptions: ParsableArguments {
    @Flag(help: "Read values as JSON, and encode them by the latest schema of TOPIC-value.")
    var schema = false

    @Option(help: "Encode values by a schema of this subject.")
    var subject: SubjectName?

    @Option(help: ArgumentHelp("Encode values by this version.", valueName: "number"))
    var schemaVersion: SchemaVersion?

    @Option(help: ArgumentHelp("Encode values by the schema with this id.", valueName: "number"))
    var schemaId: Int32?

    @Option(
        help: ArgumentHelp(
            "The Protobuf message of the values. (default: the first)", valueName: "name"))
    var message: String?

    @Flag(help: "Read keys as JSON, and encode them by the latest schema of TOPIC-key.")
    var keySchema = false

    @Option(help: ArgumentHelp("As --subject, for keys.", valueName: "subject"))
    var keySubject: SubjectName?

    @Option(help: ArgumentHelp("As --schema-version, for keys.", valueName: "number"))
    var keySchemaVersion: SchemaVersion?

    @Option(help: ArgumentHelp("As --schema-id, for keys.", valueName: "number"))
    var keySchemaId: Int32?

    @Option(help: ArgumentHelp("As --message, for keys.", valueName: "name"))
    var keyMessage: String?

    @Flag(help: "Name the schema by its GUID in a header, not by its id before the data.")
    var guidHeader = false

    @OptionGroup var registry: RegistryOption

    /// The schema that the options select for the key or the value; nil if that part is not to be encoded.
    func choice(for part: RecordPart) -> SchemaChoice? {
        let choice =
            part == .key
            ? SchemaChoice(
                subject: keySubject?.text, version: keySchemaVersion?.choice, id: keySchemaId,
                message: keyMessage)
            : SchemaChoice(
                subject: subject?.text, version: schemaVersion?.choice, id: schemaId,
                message: message)
        let isAsked = part == .key ? keySchema : schema
        return isAsked || choice.namesSchema || choice.message != nil ? choice : nil
    }

    var choices: [SchemaChoice] { RecordPart.allCases.compactMap(choice) }

    func validate() throws {
        guard !choices.isEmpty || !guidHeader else {
            throw ValidationError("--guid-header needs --schema or --key-schema.")
        }
        guard choices.allSatisfy({ $0.id == nil || $0.version == nil }) else {
            throw ValidationError("Name a schema by its version or by its id, not by both.")
        }
    }

    /// Nil if nothing is to be encoded.
    func encoder(for formats: TopicFormats, _ options: ClientOptions) throws -> RecordEncoder? {
        guard !choices.isEmpty else { return nil }
        let catalog = SchemaCatalog(try registry.client(options))
        let encoders = RecordPart.allCases.map {
            PartEncoder($0, of: formats, choice(for: $0), usesHeader: guidHeader, catalog)
        }
        return RecordEncoder(key: encoders[0], value: encoders[1])
    }
}

extension SchemaVersion {
    fileprivate var choice: SchemaChoice.Version { number.map { .number($0) } ?? .latest }
}
