import Administration
import KafkaClient
import KafkaProtocol
import KeyedTables
import RecordText
import SchemaClient
import SchemaFormats
import Syscalls
import TableWriting
internal import ArgumentParser
internal import Encoding

/// `strom schema infer`.
struct SchemaInfer: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "infer",
        abstract: "Propose a JSON Schema for a topic whose records are JSON without one.",
        discussion: """
            The command reads the oldest and the newest records of each partition, and
            changes nothing. It prints the schema, and on standard error the commands that
            make it the topic's. Python, Flink, Spark and the lake then get columns, while
            producers go on writing plain JSON. If the topic has a JSON Schema already, the
            proposal is its next version, with new members and wider types.

            EXAMPLES
              strom schema infer clicks > clicks.json
              strom schema infer clicks --key --sample 100
            """)

    @Argument(help: "The topic.")
    var topic: String

    @Flag(help: "Read the keys instead of the values.")
    var key: Bool = false

    @Option(help: ArgumentHelp("About how many records to read.", valueName: "count"))
    var sample: Int = 10_000

    @OptionGroup var registry: RegistryOption
    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard sample > 0 else { throw ValidationError("--sample takes a positive number.") }
    }

    func run() throws {
        let part: RecordPart = key ? .key : .value
        var shape: JSONShape = JSONShape()
        var counts: (json: Int, other: Int) = (0, 0)
        let client: KafkaClient = try options.client()
        try TopicLeaders(of: topic, by: client).sample(sample) { _, _, record in
            guard let bytes = record.bytes(of: part)?.array else { return }
            guard let value = try? JSON.read(bytes, numbers: .exact) else {
                return counts.other += 1
            }
            shape.add(value)
            counts.json += 1
        }
        guard counts.json > 0 else {
            throw Failure(
                "the sample of topic \(topic) has no \(part.rawValue) in JSON",
                advice: counts.other == 0
                    ? nil
                    : "If they have a schema already, `\(commandLine("consume", topic)) --decode` shows them."
            )
        }
        let subject: String = part.subject(of: topic)
        let old: JSON? = newestSchema(of: subject)
        var budget: MemberBudget = MemberBudget()
        let schema: JSON = budget.fit(shape.schema(extending: old), extending: old)
        try Output.print(verbatim: Self.lines(of: schema))
        if budget.omittedCount > 0 {
            Notice.print(
                "warning: this proposal leaves out \(Count.of(budget.omittedCount, "member")), to stay at about \(MemberBudget.maxCount) columns; "
                    + "readers get them in __extra"
            )
        }
        if counts.other > 0 {
            Notice.print(
                "warning: of \(counts.json + counts.other) \(part.rawValue)s, \(counts.other) are not JSON, and would be bad records"
            )
        }
        let integers: [String] = JSONShape.memberTypes(in: schema).filter { $0.type == "long" }.map
        {
            JSON.string($0.name).text
        }
        Notice.print(
            "this fits \(Count.of(counts.json, part.rawValue))"
                + (integers.isEmpty
                    ? ""
                    : "; change integer to number wherever a fraction may come later, because a lake table cannot change the type: "
                        + integers.prefix(20).joined(separator: ", ")
                        + (integers.count > 20 ? ", ..." : "")))
        var steps: [String] = [
            "\(commandLine("schema config", subject)) --compatibility none",
            "\(commandLine("schema add", subject)) FILE --type json",
            "\(commandLine("config set --topic", topic)) strom.lake.\(part.rawValue)=latest",
        ]
        if try TopicFormats(of: topic, by: client).hasLakeTable {
            steps.append(commandLine("lake flush", topic))
        }
        Notice.print("to make it the topic's, save it as FILE, and run these commands:")
        for step in steps { Notice.print("  `\(step)`") }
    }

    /// The subject's newest version if that is a JSON Schema; the command also works without a registry.
    private func newestSchema(of subject: String) -> JSON? {
        let newest: RegisteredSchema
        do { newest = try registry.client(options).schema(of: subject, version: nil) } catch {
            if (error as? RegistryError)?.isMissing != true {
                Notice.print(
                    "warning: if the subject \(subject) has a version already, this proposal may lack some of its members: \(error)"
                )
            }
            return nil
        }
        guard newest.type == SchemaType.json.rawValue, newest.references.isEmpty else {
            Notice.print(
                "warning: this proposal does not extend the newest version of \(subject), which is not a JSON Schema without references"
            )
            return nil
        }
        return try? JSON.read(Array(newest.text.utf8), numbers: .exact)
    }

    /// Each column stands on a line of its own, where it is easy to edit.
    private static func lines(of schema: JSON) -> [String] {
        guard let properties = schema["properties"]?.members else { return [schema.text] }
        let entries: [String] = properties.enumerated().map { index, property in
            "    \(JSON.string(property.0).text): \(property.1.text)"
                + (index + 1 < properties.count ? "," : "")
        }
        let others: [String] = (schema.members ?? []).filter { $0.0 != "properties" }.map {
            name, value in
            "  \(JSON.string(name).text): \(name == "type" ? #""object""# : value.text),"
        }
        return ["{"] + others + [#"  "properties": {"#] + entries + ["  }", "}"]
    }
}
