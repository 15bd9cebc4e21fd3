internal import ArgumentParser
import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyLookups
import RecordText
import SchemaClient
import SchemaFormats
import ServiceMessages
import Syscalls
import UserInput

/// `strom get`.
struct Get: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Print the newest record of a key.",
        discussion: """
            Looks keys up in a topic with the setting strom.index, and prints their values.
            The exit code is 1 if a key is not found or was deleted. An index that is being
            built is waited for until --timeout.

            --prefix, --by, --from and --to print the current records in the order of their
            keys, each as its key, a tab and its value. --format has the tokens of
            `strom consume`.

            Write -- before a topic that has the name of a command, such as transactions,
            and before a key that begins with a dash.

            EXAMPLES
              strom config set --topic orders strom.index=key,value.customer_id
              strom get orders o-17
              strom get orders o-17 o-18 --json
              strom get orders --prefix o-1 --count 10
              strom get orders --by value.customer_id=42
              strom get accounts --key-format long --from -5 --to 100
              strom get users '{"id": 7}' --key-format schema --decode
            """)

    @Argument(help: "The topic.")
    var topic: String

    @Argument(help: ArgumentHelp("The keys.", valueName: "key"))
    var packedKeys: [String] = []

    @Option(help: ArgumentHelp("Print all records whose keys begin with this.", valueName: "text"))
    var prefix: String?

    @Option(
        help: ArgumentHelp(
            "Print all records with this value in an indexed field.", valueName: "field=value"))
    var by: KeyValue?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Print the records from this key on.", valueName: "key"))
    var from: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Print the records up to and including this key.", valueName: "key"))
    var to: String?

    @Option(
        name: [.customShort("c"), .long],
        help: "In a search, stop after this many records.")
    var count: Int?

    @Option(
        help: ArgumentHelp(
            "How the keys are given; schema takes JSON. (default: the topic's strom.key.format, or text)",
            valueName: "format"))
    var keyFormat: KeyNotation?

    @Option(
        help: ArgumentHelp("Read the keys by this schema, and not by TOPIC-key.", valueName: "id"))
    var keySchemaId: Int32?

    @Option(
        help: ArgumentHelp(
            "First wait until these records are visible, such as 0:17,2:40.",
            valueName: "partition:offset"))
    var waitFor: String?

    @Flag(
        help:
            "Answer although some partitions have no leader or some records cannot be decoded, and say so."
    )
    var partial: Bool = false

    @Option(help: ArgumentHelp("Print each record in this format.", valueName: "text"))
    var format: String?

    @OptionGroup var decoding: DecodingOptions
    @OptionGroup var options: ClientOptions

    /// Joins neighbouring keys of a command line by a zero byte, which no argument can have.
    ///
    /// ArgumentParser copies a list for each value that it appends, so its time grows with the square of their number.
    static func packingKeys(in arguments: [String]) -> [String] {
        var packed: [String] = []
        var hasOptions: Bool = true
        var wordCount: Int = 0
        for argument in arguments {
            wordCount = hasOptions && argument.hasPrefix("-") ? 0 : wordCount + 1
            if argument == "--" { hasOptions = false }
            // Only the command's name or an option's value, and then the topic, can come before a key.
            if wordCount > 3 {
                packed[packed.count - 1] += "\0" + argument
            } else {
                packed.append(argument)
            }
        }
        return packed
    }

    func validate() throws {
        guard packedKeys.isEmpty == [prefix, by?.key, from, to].contains(where: { $0 != nil }),
            prefix == nil || by == nil
        else {
            throw ValidationError(
                "Name keys, or search with --from, --to, and either --prefix or --by.")
        }
        if let count, count < 1 || !packedKeys.isEmpty {
            throw ValidationError("--count needs --prefix, --by or a range, and a number above 0.")
        }
        guard keyFormat != .schema || !packedKeys.isEmpty else {
            throw ValidationError("--key-format schema needs whole keys.")
        }
        guard keyFormat == .schema || keySchemaId == nil else {
            throw ValidationError("--key-schema-id needs --key-format schema.")
        }
        if let by, IndexedField(by.key) == nil {
            throw ValidationError(
                "--by takes key.FIELD=VALUE, value.FIELD=VALUE or headers.NAME=VALUE.")
        }
        _ = try printer()
    }

    private func printer() throws -> RecordPrinter {
        try RecordPrinter(format: format ?? (packedKeys.isEmpty ? "%k\\t%s\\n" : "%s\\n"))
    }

    func run() throws {
        do {
            try lookUp()
        } catch let unfinished as KeyReader.Unfinished {
            throw Failure("\(unfinished)", advice: "Try again later, or with a longer --timeout.")
        } catch let mistake as InputError {
            throw Failure(mistake.description)
        } catch ClientError.refused(.invalidConfig, let subject, let message) {
            throw Failure(
                "\(subject): \(message ?? "")",
                advice:
                    "`strom config set --topic \(topic) strom.index=key\(by.map { ",\($0.key.shellWord)" } ?? "")` makes one."
                    + (by == nil ? "" : " Also name the indexed fields that are to stay.")
            )
        }
    }

    private func lookUp() throws {
        let keys: [String] = packedKeys.flatMap {
            $0.utf8.split(separator: 0, omittingEmptySubsequences: false)
        }.map { String(decoding: $0, as: UTF8.self) }
        let client = try options.client()
        let printer = try printer()
        let decoder = try decoding.decoder(options, client, keyFormat: keyFormat?.format)
        let formats = try TopicFormats(of: topic, by: client)
        let notation = keyFormat ?? .plain(formats.keyFormat ?? .text)
        let reader = KeyReader(of: topic, seesAllWrites: true) {
            try client.askLeaders($0, isPartial: partial)
        }
        var printed = 0
        var answered: Int = 0
        let deadline: Instant = Instant.now().advanced(byMilliseconds: options.timeout.milliseconds)
        /// Repeats a step while the index is being built, unless the step has shown something.
        func awaitingIndex<Value>(_ step: () throws -> Value) throws -> Value {
            let before: Int = answered
            while true {
                do {
                    return try step()
                } catch is KeyReader.Unfinished where answered == before && Instant.now() < deadline
                {
                    Thread.sleep(milliseconds: 100)
                }
            }
        }
        var output = ByteOutput()
        defer { try? output.flush() }
        func show(_ found: FoundKey) throws {
            answered += 1
            try found.show { record, place, partition in
                var shown = PrintedRecord(record, at: place, of: topic, partition)
                if try !decoder.decode(&shown) { try decoder.finish() }
                try output.add(options.json ? json(shown, found, reader) : printer.bytes(of: shown))
                printed += 1
            }
            // The tombstones of a repair have no time.
            let hits = found.hits.filter { !$0.body.isEmpty || $0.timestamp != 0 }
            guard hits.count > 1, !options.json else { return }
            let partitions = hits.map { "\($0.partition)" }.joined(separator: ", ")
            Notice.print(
                "a key is in the partitions \(partitions); the first of them has the newest timestamp"
            )
        }
        if let waitFor {
            try awaitingIndex {
                try reader.wait(for: waitFor, timeoutMs: options.timeout.milliseconds)
            }
        }
        var missing: [String] = []
        if keys.isEmpty {
            let search = try KeySearch(
                field: by?.key, text: by?.value ?? prefix ?? "", from: from, to: to, notation)
            var next: [UInt8]? = []
            while let cursor = next, printed < count ?? .max {
                next = try awaitingIndex {
                    try reader.page(
                        search, at: cursor, limit: min((count ?? .max) - printed, 999), show)
                }
            }
        } else {
            let serializer = KeySerializer(notation, schemaID: keySchemaId) {
                formats.schemas(of: .key, SchemaCatalog(try decoding.registry.client(options)))
            }
            serializer.suspectsSchemas = decoding.parts.contains(.key)
            var names: ArraySlice<String> = keys[...]
            try awaitingIndex {
                try reader.find(keys, by: serializer) { found in
                    let name = names.removeFirst()
                    if found.current == nil { missing.append(name) }
                    try show(found)
                }
            }
        }
        try output.flush()
        if !reader.missingPartitions.isEmpty {
            let partitions: String = reader.missingPartitions.map { "\($0)" }.joined(
                separator: ", ")
            Notice.print(
                "records may be missing or outdated, because these partitions have no leader: \(partitions)"
            )
        }
        try decoder.finish()
        if keys.isEmpty, reader.undecodableCount > 0 {
            let lack: String =
                "the search has left out records that cannot be decoded: \(reader.undecodableCount) or more"
            guard partial else {
                throw Failure(
                    lack,
                    advice:
                        "`\(commandLine("consume", topic)) --decode` names them, and --partial accepts that."
                )
            }
            Notice.print(lack)
        }
        guard missing.isEmpty else {
            throw Failure(
                "not found in topic \(topic): \(missing.joined(separator: ", "))",
                advice: formats.isRefused && keyFormat == nil
                    ? "Reading strom.key.format needs DESCRIBE_CONFIGS. Unless the keys are text, give --key-format."
                    : nil)
        }
    }

    private func json(_ record: PrintedRecord, _ found: FoundKey, _ reader: KeyReader) -> [UInt8] {
        var members: [(String, JSON)] = []
        if let others = found.others { members.append(("alsoIn", others)) }
        members.append(("readUpTo", .array(reader.offsets.map { JSON($0) })))
        return record.jsonLine(adding: members)
    }
}

extension KeyNotation: ExpressibleByArgument {
    package init?(argument: String) {
        guard let named = Self.allCases.first(where: { $0.name == argument }) else { return nil }
        self = named
    }

    package static var allValueStrings: [String] { allCases.map(\.name) }
}
