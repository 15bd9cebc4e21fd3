import Administration
internal import ArgumentParser
import Configuration
internal import Encoding
import KafkaClient
import KafkaProtocol
import RecordText
import SchemaFormats
import UserInput

/// `strom produce`.
struct Produce: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Write records to a topic, one for each line of input.",
        discussion: """
            Records with the same key go to the same partition, and stay in order. They
            follow the hash of the keys that the topic has, or else that of Java's
            producer. In a compacted topic, a record follows its key's row.
            Records without a key are spread over all partitions. If the topic does not
            exist, the broker creates it if its settings allow that.

            A line ends with LF or CRLF. Input in UTF-16 is read if it has a byte-order
            mark. With --json, lines that `strom consume --json` has printed become the
            same records again: key, value, headers and timestamp. Other lines are values.

            --records reads such lines after a filter has changed them. Only the field
            value is required, and a line that is no record stops the command. It also
            reads the lines of `kcat -J`, the console's export, and the pages of the HTTP
            API, without the records that they mark as aborted or pending.

            A record keeps the partition that its line names. Its key decides instead if
            the topic declares a hash, or if the record is from a topic of this cluster
            with another number of partitions.

            In a merged table, the key always decides about the partition. If the table has
            sums, it takes exported records only with --add-to-sums.

            --schema encodes JSON as Avro, Protobuf or JSON Schema, by a schema in a
            registry (see `strom help schema`). A line that does not fit stops the command:
            the lines before it are written, and those after it are not. Lines of
            `strom consume --decode --json` keep their schemas, unless options name others.

            EXAMPLES
              echo hello | strom produce greetings
              tail -f app.log | strom produce logs
              strom produce orders --key-separator '\\t' --codec zstd < orders.tsv
              strom produce orders --file orders.txt --header source=import --acks 1
              strom produce images --file logo.png --whole --key logo
              strom consume orders --json | strom produce copy --json
              strom consume a --json | jq -c 'del(.partition)' | strom produce b --records
              strom produce orders --schema < orders.jsonl
              strom consume a --decode --json | strom produce b --schema --json
            """)

    @Argument(help: "The topic.")
    var topic: String

    @Option(
        name: [.customShort("K"), .long],
        help: ArgumentHelp(
            "The text between key and value, such as : or '\\t'; a line without it has no key.",
            valueName: "text"))
    var keySeparator: String?

    @Option(
        name: [.customShort("k"), .long],
        help: ArgumentHelp("The key of all records.", valueName: "text"))
    var key: String?

    @Option(
        help: ArgumentHelp(
            "Store keys in this format. (default: the topic's strom.key.format)",
            valueName: "format"))
    var keyFormat: KeyFormat?

    @Option(
        name: [.customShort("H"), .long],
        help: ArgumentHelp(
            "Add a header to every record; can be repeated.", valueName: "name=value"))
    var header: [KeyValue] = []

    @Option(name: [.short, .long], help: "Write all records to this partition.")
    var partition: Int32?

    @Option(name: [.customShort("z"), .long], help: "Compress batches with this codec.")
    var codec = CodecName.none

    @Option(help: "Wait until all replicas in sync have a record, the leader (1), or nobody (0).")
    var acks = Acknowledgement.all

    @Option(
        name: [.short, .long], help: "Read this file instead of standard input.",
        completion: .file())
    var file: FilePath?

    @Option(help: ArgumentHelp("Send a batch when it has this size.", valueName: "bytes"))
    var batchBytes = 262_144

    @Flag(help: "Write null for an empty value, which deletes the key from a compacted topic.")
    var emptyIsNull = false

    @Flag(help: "Read each line as a record in JSON, with any fields of `strom consume --json`.")
    var records = false

    @Flag(help: "Write the whole input as the value of one record, byte for byte.")
    var whole: Bool = false

    @Flag(help: "Let a merged table add exported records to its sums.")
    var addToSums: Bool = false

    @Option(
        name: .customLong("property"),
        help: ArgumentHelp(
            "A reader property of Kafka's console producer, such as parse.key=true.",
            valueName: "key=value", visibility: .hidden))
    var properties: [KeyValue] = []

    @OptionGroup var encoding: EncodingOptions
    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard key == nil || keySeparator == nil else {
            throw ValidationError("--key and --key-separator cannot be used together.")
        }
        guard !records || (key == nil && keySeparator == nil && properties.isEmpty && !emptyIsNull)
        else {
            throw ValidationError(
                "--records cannot be used with --key, --key-separator, --property or --empty-is-null."
            )
        }
        guard !whole || !records && keySeparator == nil && properties.isEmpty else {
            throw ValidationError(
                "--whole cannot be used with --records, --key-separator or --property.")
        }
        let hasKeys = key != nil || records || options.json || (try? syntax())?.hasKey != false
        guard hasKeys || encoding.choice(for: .key) == nil else {
            throw ValidationError("A schema for keys needs --key-separator, --key or --records.")
        }
        guard keyFormat == nil || encoding.choice(for: .key) == nil else {
            throw ValidationError("--key-format cannot be used together with a schema for keys.")
        }
        guard encoding.registry.urls == nil || records || !encoding.choices.isEmpty else {
            throw ValidationError("--registry needs --schema, --key-schema or --records.")
        }
        do { _ = try syntax() } catch { throw ValidationError("--property: \(error).") }
    }

    func run() throws {
        let client = try options.producingClient()
        let properties = try options.properties()
        let codec = try properties.value(of: "compression.type") ?? codec
        let isJSON = options.json && !whole || records
        let hasOnlyValues: Bool = try key == nil && !isJSON && !syntax().hasKey
        let formats: TopicFormats =
            hasOnlyValues && encoding.choices.isEmpty
            ? TopicFormats(of: topic, settings: [:]) : try TopicFormats(of: topic, by: client)
        let encoder = try encoding.encoder(for: formats, options)
        try encoder?.prepare(forRecords: isJSON)
        let producer = try RecordProducer(
            client, topic: topic, compression: Compression(codec.codec),
            acknowledged: try properties.value(of: "acks") ?? acks,
            batchBytes: try properties.value(of: "batch.size") ?? batchBytes)
        producer.followsRescaling = partition == nil
        let lineLimit = {
            client.maxLineBytes(of: topic, codec: codec, isJSON: isJSON, hasSchema: encoder != nil)
        }
        var sender = try LineSender(
            self, try syntax(), formats, try format(among: formats), encoder, client, producer)
        do {
            var lines = try LineReader(file, isOneLine: whole, limit: lineLimit)
            while true {
                // Records do not wait for a line that is still to be written.
                if try !lines.hasNext() {
                    try sender.placeWaiting()
                    try producer.flush()
                }
                guard try lines.advance() else { break }
                if lines.number == 1, !whole, !KafkaTool.isCalled {
                    try InputCheck.check(lines.line, of: self, syntax())
                }
                try sender.send(lines.line, number: lines.number)
            }
            try sender.placeWaiting()
            try producer.flush()
        } catch {
            try? sender.placeWaiting()
            throw producer.failure(after: error, topic: topic)
        }
        if sender.uncommitted > 0 {
            Notice.print(
                "left out \(Count.of(sender.uncommitted, "record")) that the input marks as aborted or pending"
            )
        }
        if options.json { try Output.print(producer.report(of: topic)) }
    }

    /// The format of the keys in the input; nil if they are stored as they are, or by a schema.
    private func format(among formats: TopicFormats) throws -> KeyFormat? {
        guard encoding.choice(for: .key) == nil, try key != nil || records || syntax().hasKey else {
            return nil
        }
        let format = keyFormat ?? formats.keyFormat
        return format == .text ? nil : format
    }

    /// How lines are divided.
    func syntax() throws(InputError) -> LineSyntax {
        var syntax = LineSyntax()
        syntax.emptyIsNull = emptyIsNull
        syntax.isStrict = !properties.isEmpty
        for property in properties { try syntax.set(property.key, property.value) }
        if let keySeparator, !keySeparator.isEmpty {
            syntax.hasKey = true
            syntax.keySeparator = Escapes.bytes(of: keySeparator)
        }
        return syntax
    }
}

/// A codec by its name.
enum CodecName: String, ExpressibleByArgument, CaseIterable {
    case none, gzip, snappy, lz4, zstd

    /// The codec of this name.
    var codec: Codec {
        switch self {
        case .none: .none
        case .gzip: .gzip
        case .snappy: .snappy
        case .lz4: .lz4
        case .zstd: .zstd
        }
    }
}

extension Acknowledgement: ExpressibleByArgument {
    /// Reads `all`, or the number that the protocol has.
    public init?(argument: String) {
        switch argument {
        case "all", "-1": self = .all
        case "1": self = .leader
        case "0": self = .none
        default: return nil
        }
    }

    /// For help texts and errors.
    public static var allValueStrings: [String] { ["all", "1", "0"] }

    /// For help texts.
    public var defaultValueDescription: String {
        switch self {
        case .all: "all"
        case .leader: "1"
        case .none: "0"
        }
    }
}
