internal import ArgumentParser
import Encoding
import SchemaClient
import SchemaFormats
import Syscalls

/// How a file becomes a schema for a registry.
struct SchemaFileOptions: ParsableArguments {
    @Option(help: "The language of the schema. (default: by the file's name, or else by its text)")
    var type: SchemaType?

    @Option(
        name: .customLong("reference"),
        help: ArgumentHelp(
            "An Avro type, a Protobuf import or a $ref, and the subject that has it, perhaps with :VERSION; can be repeated.",
            valueName: "name=subject"))
    var references: [KeyValue] = []

    @Flag(help: "Let the registry sort what has no order, so that it makes no new version.")
    var normalize = false

    @Flag(help: "Send the schema without parsing it here first.")
    var unparsed = false

    func validate() throws {
        for reference in references where Self.version(in: reference.value).subject.isEmpty {
            throw ValidationError("--reference \(reference.key)= needs a subject.")
        }
    }

    /// The schema in a file, as it is sent for a subject.
    ///
    /// It is parsed here, because registries do not say where a mistake is.
    func schema(
        in path: FilePath, for subject: String, _ client: RegistryClient
    ) throws -> RegisteredSchema {
        let file = try SchemaFile(path)
        let type = try type ?? file.type()
        let references = try references.map { try Self.reference($0, from: subject, client) }
        if !unparsed {
            var resolver = ReferenceResolver(client)
            do {
                _ = try file.parsed(
                    as: type, references: resolver.sources(for: references, of: subject))
            } catch RegistryError.unusable(let reason) {
                throw Failure("\(file.name): \(reason)")
            } catch let failure as Failure where type == .protobuf {
                throw Failure(
                    failure.sentence,
                    advice: Self.advice(aboutImportsOf: file, at: path, references))
            }
        }
        return RegisteredSchema(type, text: file.text, references: references)
    }

    /// Says how to refer to the imports of a .proto file that lie beside it, and are no references yet.
    private static func advice(
        aboutImportsOf file: SchemaFile, at path: FilePath, _ references: [SchemaReference]
    ) -> String? {
        let folder: String = FileSystem.parent(of: FileSystem.absolutePath(path.text))
        let pieces: [Substring] = file.text.split(omittingEmptySubsequences: false) {
            $0 == "\"" || $0 == "'"
        }
        let missing: [String] = pieces.map(String.init).filter { name in
            name.hasSuffix(".proto") && !references.contains { $0.name == name }
                && FileSystem.exists("\(folder)/\(name)")
        }
        guard !missing.isEmpty else { return nil }
        let commands: [String] = missing.map {
            "`strom schema add \($0.shellWord) \("\(folder)/\($0)".shellWord)`"
        }
        let options: [String] = missing.map { "--reference \("\($0)=\($0)".shellWord)" }
        return
            "A registry needs each import as a subject of its own. Run \(commands.joined(separator: " and ")), and add \(options.joined(separator: " "))."
    }

    /// Divides `SUBJECT[:VERSION]`.
    ///
    /// The name of a subject can have colons itself, as after its context.
    static func version(in text: String) -> (subject: String, number: Int?) {
        guard let colon = text.lastIndex(of: ":"),
            let version = SchemaVersion(argument: String(text[colon...].dropFirst()))
        else { return (text, nil) }
        return (String(text[..<colon]), version.number)
    }

    /// A reference always has a number, so that the schema means the same when later versions are added.
    private static func reference(
        _ given: KeyValue, from subject: String, _ client: RegistryClient
    ) throws(RegistryError) -> SchemaReference {
        let (target, number) = version(in: given.value)
        let latest = SchemaReference(name: given.key, subject: target, version: -1)
        let found: Int? =
            if let number { number } else {
                try client.schema(of: latest.seen(from: subject).subject, version: nil).version
            }
        return SchemaReference(name: given.key, subject: target, version: found ?? latest.version)
    }
}
