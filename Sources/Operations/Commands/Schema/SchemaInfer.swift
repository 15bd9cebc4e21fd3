import Administration
internal import ArgumentParser
internal import Encoding
import KafkaClient
import KafkaProtocol
import KeyedTables
import RecordText
import SchemaFormats
import Syscalls

/// `strom schema infer`.
struct SchemaInfer: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "infer",
        abstract: "Propose a JSON Schema for a topic whose records are JSON without one.",
        discussion: """
            The command reads the oldest and the newest records of each partition, and
            changes nothing. It prints the schema, and on standard error the commands that
            make it the topic's. Python, Flink, Spark and the lake then get columns, while
            producers go on writing plain JSON.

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

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard sample > 0 else { throw ValidationError("--sample takes a positive number.") }
    }

    func run() throws {
        let part: RecordPart = key ? .key : .value
        var shape: JSONShape = JSONShape()
        var counts: (json: Int, other: Int) = (0, 0)
        let client: KafkaClient = try options.client()
        try TopicLeaders(of: topic, by: client).sample(sample) { _, record in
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
        try Output.print(verbatim: Self.lines(of: shape.schema))
        if counts.other > 0 {
            Notice.print(
                "warning: of \(counts.json + counts.other) \(part.rawValue)s, \(counts.other) are not JSON, and would be bad records"
            )
        }
        Notice.print(
            "this fits \(Count.of(counts.json, part.rawValue)); change integer to number wherever a fraction may come later"
        )
        Notice.print(
            "to make it the topic's, save it as FILE, run `\(commandLine("schema add", "\(topic)-\(part.rawValue)")) FILE --type json`, "
                + "and then `\(commandLine("config set --topic", topic)) strom.lake.\(part.rawValue)=latest`"
        )
    }

    /// Each column stands on a line of its own, where it is easy to edit.
    private static func lines(of schema: JSON) -> [String] {
        guard let properties = schema["properties"]?.members else { return [schema.text] }
        let entries: [String] = properties.enumerated().map { index, property in
            "    \(JSON.string(property.0).text): \(property.1.text)"
                + (index + 1 < properties.count ? "," : "")
        }
        return ["{", #"  "type": "object","#, #"  "properties": {"#] + entries + ["  }", "}"]
    }
}
