internal import ArgumentParser
import Configuration
import KafkaClient
import RecordText
import SchemaFormats

/// The options of `strom consume` for records with schemas.
struct DecodingOptions: ParsableArguments {
    @Flag(help: "Print keys and values that have a schema as JSON.")
    var decode = false

    @Option(help: ArgumentHelp("The same only for keys or for values.", valueName: "part"))
    var decodeOnly: RecordPart?

    @OptionGroup var registry: RegistryOption

    var parts: [RecordPart] {
        decodeOnly.map { [$0] } ?? (decode ? RecordPart.allCases : [])
    }

    func validate() throws {
        guard registry.urls == nil || !parts.isEmpty else {
            throw ValidationError("--registry needs --decode.")
        }
    }

    /// `keyFormat` takes the place of the topic's.
    func decoder(
        _ options: ClientOptions, _ client: KafkaClient, keyFormat: KeyFormat?,
        _ filtering: FilterOptions? = nil, needsRegistry: Bool = true
    ) throws -> RecordDecoder {
        var asked = MaskingDecoder.Options()
        asked.filter = try filtering?.filter()
        asked.fields = try filtering?.fieldList()
        asked.keyFormat = keyFormat
        asked.validatesJSON = true
        return RecordDecoder(
            parts, asked, client,
            parts.isEmpty || !needsRegistry ? nil : try registry.client(options))
    }
}

extension RecordPart: ExpressibleByArgument {}
extension KeyFormat: ExpressibleByArgument {}
