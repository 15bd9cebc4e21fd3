import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import RecordText
import SchemaClient
import SchemaFormats
import ServiceMessages
import Syscalls
import TableWriting
import UserInput

/// Turns lines into records.
struct LineSender {
    private let command: Produce
    /// Reading an option copies its whole group, so those that each line needs are kept here.
    private let readsRecords: Bool
    private let readsPrinted: Bool
    private let partition: Int32?
    private let syntax: LineSyntax
    private let keyFormat: KeyFormat?
    private let encoder: RecordEncoder?
    private let reader: RecordReader
    private let headers: [(name: String, value: [UInt8]?)]
    private let key: [UInt8]?
    private let client: KafkaClient
    private let producer: RecordProducer
    /// Nil unless the topic's rows may have their keys in other partitions or other bytes than the producer would give them.
    private let placer: ClientKeyPlacer?
    /// The records that wait for the placer, which looks up many keys at once.
    private var waiting: [(record: ProducedRecord, number: Int)] = []
    private var waitingBytes: Int = 0
    private var hasWarnedOfKeys: Bool = false
    /// Nil unless the topic is a merged table or its input.
    private let mergedTable: String?
    /// Whether the topic takes each key in one partition only.
    private let declaresHash: Bool
    private var hasCheckedSums: Bool = false
    /// The partitions of the topics that JSON lines come from.
    private var partitionCounts: [String: Int] = [:]
    /// Whether the user was told of a line that is not stored as it may have been meant.
    private var hasWarned = false
    /// The number of records that were left out, because the API has marked them as not committed.
    private(set) var uncommitted: Int = 0

    init(
        _ command: Produce, _ syntax: LineSyntax, _ formats: TopicFormats, _ keyFormat: KeyFormat?,
        _ encoder: RecordEncoder?, _ client: KafkaClient,
        _ producer: RecordProducer
    ) throws {
        let hasKeys: Bool =
            command.key != nil || syntax.hasKey || command.records || command.options.json
        placer =
            !hasKeys || command.partition != nil
            ? nil
            : try ClientKeyPlacer(of: formats, by: client) {
                formats.schemas(
                    of: .key, SchemaCatalog(try command.encoding.registry.client(command.options)))
            }
        let described: MetadataResponse.Topics? = try? client.topic(command.topic)
        mergedTable =
            described?.isMergeInput == true
            ? String(command.topic.dropLast(MergeInput.suffix.count))
            : described?.isMerged == true ? command.topic : nil
        declaresHash = KeyPartitioner(rawValue: described?.partitioner ?? "") != nil
        if hasKeys, command.partition == nil, placer == nil, producer.partitionCount > 1,
            !KafkaTool.isCalled,
            let hash = try TopicLeaders(of: command.topic, by: client).hashOfKeys()
        {
            producer.partitioner = hash
        }
        self.command = command
        readsRecords = command.records
        readsPrinted = command.options.json && !command.whole
        partition = command.partition
        self.syntax = syntax
        self.keyFormat = keyFormat
        self.encoder = encoder
        self.client = client
        self.producer = producer
        reader = RecordReader(
            of: formats, keyFormat: keyFormat,
            SchemaCatalog(try command.encoding.registry.client(command.options)))
        headers = command.header.map { ($0.key, Arguments.bytes(of: $0.value)) }
        key = command.key.map(Arguments.bytes)
    }

    /// Sends the record that a line stands for.
    mutating func send(_ line: RawSpan, number: Int) throws {
        do {
            if readsRecords || readsPrinted, let json = try KcatLine.record(in: line) {
                return try send(edited: json, number: number)
            }
            if readsRecords { return try send(edited: line.array, number: number) }
            if readsPrinted, let record = try record(printed: line.array, number: number) {
                try checkSums(before: record)
                return try send(record, number: number)
            }
            try send(divided: line, number: number)
        } catch let error as InputError {
            throw Failure("line \(number): \(error)")
        } catch let error as RegistryError {
            throw Failure(error).at(line: number)
        } catch let failure as Failure {
            throw failure.at(line: number)
        }
    }

    /// The record of a line that `strom consume --json` has printed; nil for any other line.
    private mutating func record(printed line: [UInt8], number: Int) throws -> ProducedRecord? {
        let record =
            if let encoder { try encoder.record(printed: line) } else { ProducedRecord(line) }
        guard record == nil, ProducedRecord.resembles(line) else { return record }
        guard encoder != nil || !ProducedRecord.isDecoded(line) else {
            throw Failure("this is a decoded record", advice: "--schema encodes it again.")
        }
        if !hasWarned {
            warn(
                "line \(number) looks like an edited record, but such lines are stored whole, "
                    + "as values. --records reads their key, value and headers")
        }
        return nil
    }

    private mutating func send(divided line: RawSpan, number: Int) throws {
        let parts = try syntax.parts(of: line)
        let own =
            parts.headers.isEmpty ? [] : parts.headers.map { (name: $0.name, value: $0.value) }
        if encoder != nil || keyFormat != nil || placer != nil {
            guard !line.isEmpty || parts.value == nil || encoder?.value.choice == nil else {
                guard !hasWarned else { return }
                return warn(
                    "line \(number): empty lines are skipped; --empty-is-null makes tombstones of them"
                )
            }
            var record = ProducedRecord(
                key: key ?? parts.key.map { line.extracting($0).array },
                value: parts.value.map { line.extracting($0).array }, headers: own)
            if let keyFormat, let text = record.key {
                record.key = try keyFormat.bytes(of: String(decoding: text, as: UTF8.self))
            }
            try encoder?.encode(&record)
            return try send(record, number: number)
        }
        let keyOfAll = key ?? []
        let key =
            key != nil
            ? unsafe keyOfAll.span.bytes
            : parts.key == nil ? nil : line.extracting(parts.key ?? 0..<0)
        try producer.send(
            key: key, value: parts.value == nil ? nil : line.extracting(parts.value ?? 0..<0),
            headers: own.isEmpty ? headers : own + headers, partition: partition, timestamp: .now(),
            number: number)
    }

    /// Sends a line with a record, a page of the API, or a part of the console's export, which is an array with a record in each line.
    private mutating func send(edited line: [UInt8], number: Int) throws {
        var text: [UInt8] = line
        while let last = text.last, " \t,".utf8.contains(last) { text.removeLast() }
        guard ![[], Array("[".utf8), Array("]".utf8)].contains(text) else { return }
        let json: JSON = (try? JSON.read(text, numbers: .exact)) ?? .null
        let page: [JSON]? =
            json["value"] == nil && json["value64"] == nil ? json["records"]?.items : nil
        for item in json.items ?? page ?? [json] { try send(edited: item, number: number) }
    }

    private mutating func send(edited json: JSON, number: Int) throws {
        let isDecoded: Bool = RecordPart.allCases.contains { json[$0.schemaField]?.members != nil }
        let isOfApi: Bool = RecordReader.isOfApi(json) || isDecoded && encoder == nil
        guard !isOfApi || !RecordReader.isUncommitted(json) else { return uncommitted += 1 }
        let read: (JSON) throws -> ProducedRecord = { [reader, keyFormat] in
            isOfApi ? try reader.record($0) : try ProducedRecord(edited: $0, keyFormat: keyFormat)
        }
        let record = try encoder?.record(edited: json, read: read) ?? read(json)
        if !hasWarned, let name = record.unknownField {
            warn("line \(number): a record has no field \(name); such fields are not stored")
        }
        if json["offset"] != nil || record.topic != nil { try checkSums(before: record) }
        try send(record, number: number)
    }

    /// Refuses an exported record for a table with sums, unless it is a change from the input of another merged table.
    private mutating func checkSums(before record: ProducedRecord) throws {
        guard let mergedTable, !hasCheckedSums, !command.addToSums else { return }
        if let source = record.topic, source.hasSuffix(MergeInput.suffix),
            source != mergedTable + MergeInput.suffix
        {
            return
        }
        hasCheckedSums = true
        if let objection = try TopicFormats(of: mergedTable, by: client).objectionToCopies {
            throw Failure(objection, advice: "--add-to-sums writes them all the same.")
        }
    }

    private mutating func warn(_ sentence: String) {
        Notice.print(sentence)
        hasWarned = true
    }

    private mutating func send(_ record: ProducedRecord, number: Int) throws {
        var record: ProducedRecord = record
        record.partition = try partition ?? keptPartition(of: record)
        record.headers += headers
        guard placer != nil else { return try produce(record, number: number) }
        waiting.append((record, number))
        waitingBytes += record.value?.count ?? 0
        if waiting.count == LookUpKeysRequest.maxKeys || waitingBytes > 1 << 20 {
            try placeWaiting()
        }
    }

    /// Hands the records that wait for the placer to the producer.
    mutating func placeWaiting() throws {
        guard let placer, !waiting.isEmpty else { return }
        let all = exchange(&waiting, with: [])
        waitingBytes = 0
        func needsPlace(_ record: ProducedRecord) -> Bool {
            record.key != nil && record.partition == nil
        }
        var destinations = placer.destinations(ofKeysIn: all.map(\.record).filter(needsPlace))[...]
        if let warning = placer.warning, !destinations.isEmpty,
            !exchange(&hasWarnedOfKeys, with: true)
        {
            Notice.print("warning: \(warning)")
        }
        for (record, number) in all {
            for copy in needsPlace(record)
                ? record.copies(for: destinations.removeFirst()) : [record]
            {
                try produce(copy, number: number)
            }
        }
    }

    private func produce(_ record: ProducedRecord, number: Int) throws {
        let key = record.key ?? []
        let value = record.value ?? []
        try producer.send(
            key: record.key == nil ? nil : unsafe key.span.bytes,
            value: record.value == nil ? nil : unsafe value.span.bytes,
            headers: record.headers, partition: record.partition,
            timestamp: record.timestamp.map { Timestamp(rawValue: $0) } ?? .now(), number: number)
    }

    /// The partition that the record was in; nil if its key decides.
    ///
    /// A dump does not say how many partitions its topic had. The record keeps its partition unless this cluster has that
    /// topic with another number of them.
    private mutating func keptPartition(of record: ProducedRecord) throws(Failure) -> Int32? {
        // A merged table takes a key in one partition only, and the record may be from a table with another hash.
        guard mergedTable == nil else { return nil }
        guard let topic = record.topic, let partition = record.partition else {
            return record.partition
        }
        if declaresHash, record.key != nil { return nil }
        let count: Int = producer.partitionCount
        if partitionCounts[topic] == nil {
            let source = try? client.metadata(of: [topic]).topics.first
            partitionCounts[topic] = source?.partitions.count ?? 0
        }
        guard count > 1, [0, count].contains(partitionCounts[topic]) else { return nil }
        guard partition < count else {
            throw Failure(
                "the record is of partition \(partition), but topic \(command.topic) has only \(count)",
                advice: "Create the topic with the partitions of the original, or let the keys "
                    + "decide: jq -c 'del(.partition)' | strom produce --records.")
        }
        return partition
    }
}

extension Failure {
    fileprivate func at(line number: Int) -> Failure {
        Failure("line \(number): \(sentence)", advice: advice)
    }
}

extension KafkaClient {
    /// The length of a line beyond which a broker would hardly accept its record.
    ///
    /// With `hasSchema`, a line can be many times as long as its record.
    func maxLineBytes(of topic: String, codec: CodecName, isJSON: Bool, hasSchema: Bool) -> Int {
        let name = "max.message.bytes"
        guard let config = try? configs(of: .topic(topic), keys: [name]).first,
            let limit = config.value.flatMap({ Int($0) })
        else { return Decompression.maxExpandedBytes }
        var rules: BatchRules = BatchRules()
        rules.maxBatchBytes = limit
        let byteCount: Int =
            if hasSchema || isJSON && codec != .none {
                32 * limit
            } else if isJSON {
                // A JSON escape takes up to six bytes for one byte of the record.
                6 * limit + 65_536
            } else {
                codec == .none ? limit : max(limit, rules.maxExpandedBytes)
            }
        // One request holds no more.
        return min(byteCount, 1 << 30)
    }
}

extension RecordProducer {
    /// Sends what still can be sent, and says which line was rejected and how many were not.
    func failure(after error: any Error, topic: String) -> any Error {
        let isAnswer = (error as? ClientError)?.isAnswer ?? true
        if isAnswer { try? flush() }
        let count = written.values.reduce(0) { $0 + $1.count }
        let stored = "\(count) records were written before."
        func failed(_ place: String, _ refusal: Failure) -> Failure {
            Failure(
                place + refusal.sentence,
                advice: [stored, refusal.advice].compactMap { $0 }.joined(separator: " "))
        }
        switch error {
        case ClientError.refusedRecord(let code, let number, let subject, let message):
            return failed(
                "line \(number): ", Failure(.refused(code, subject: subject, message: message)))
        case let error as ClientError: return failed("", Failure(error))
        case let long as LineTooLong:
            return Failure(
                "line \(long.number) is longer than \(long.limit) bytes, the limit that follows from the largest batch that topic \(topic) accepts",
                advice:
                    "\(stored) `strom config set --topic \(topic) max.message.bytes=BYTES` allows more."
            )
        case let failure as Failure where count > 0: return failed("", failure)
        default: return error
        }
    }

    /// The records that were written, for `--json`.
    func report(of topic: String) -> JSON {
        let partitions = written.sorted { $0.key < $1.key }.map { index, part in
            JSON.object([
                ("partition", JSON(index)), ("records", JSON(part.count)),
                ("first", part.first.map { JSON($0.rawValue) } ?? .null),
            ])
        }
        return .object([("topic", .string(topic)), ("partitions", .array(partitions))])
    }
}
