import Configuration
import Encoding
import Fields
import KafkaProtocol
import LakeColumns
import MergeEngines
import SchemaCore
import SchemaFormats
import SchemaRegistry
import Telemetry

/// One pass through the records of a batch, which looks their schemas up and decodes their payloads.
struct BatchScan: ~Copyable {
    /// Why a pass has ended without a verdict.
    enum Interruption: Error {
        /// A schema does not pass by this broker's copy of the registry, which may be behind.
        case behind
        case late
        /// The time slice is over, and other topics get the thread.
        case paused
        /// The next payload must not be decoded beside others of its size.
        case large
        /// The next key passes only when its table has stored this form.
        case keyForm(String)
        /// The records pass only when their table has the note `UncheckedKeys`.
        case uncheckedKeys
    }

    /// What has become of a batch in earlier passes.
    struct Progress {
        /// So many records at its front have passed.
        var passedCount: Int32 = 0
        /// Whether it has met a large payload.
        var isLarge: Bool = false
    }

    /// Asks the registry; nil if its copy may not answer.
    typealias LookUp = (SchemaIdentifier, RecordRule) -> [ResolvedSchema]?

    private let lookUp: LookUp
    /// The scan calls this before each record, and stops if it returns a reason.
    private let interruption: () -> Interruption?
    private(set) var progress: Progress
    /// Whether the copy has all that was registered before the batch came.
    private let hasCaughtUp: Bool
    /// Whether the cluster has a registry that the copy has yet to read; it would take any key for mere bytes.
    var needsRegistry: Bool = false
    /// What one payload may become as JSON, and what the schemas of a key or a value may take.
    private let maxBytes: Int
    private let memory: ServiceAccount
    private var writer = JSONWriter()
    /// The registry's last answer, so that a run of bad records asks once.
    private var last: (part: RecordPart, identifier: SchemaIdentifier, schemas: [ResolvedSchema])?
    /// The peak memory of decoding so far, which is entered in the account.
    private var heldBytes: Int = 0
    /// Whether a schema was added to those that have passed.
    private(set) var hasLearned: Bool = false
    /// A pattern of such a schema that is not checked.
    private(set) var uncheckedPattern: String?

    /// No frame is longer: a GUID, and the position of the deepest message.
    private static let maxFrameBytes = 17 + 5 * (SchemaLimits.depth + 1)
    /// JSON text and the fields of a Protobuf message take up to so many times their size while they are decoded.
    private static let growth = 32
    /// A reason is cut to this length, because it may quote the payload.
    private static let maxReasonBytes = 300

    init(
        after progress: Progress, hasCaughtUp: Bool, maxBytes: Int, _ memory: ServiceAccount,
        lookUp: @escaping LookUp, interruption: @escaping () -> Interruption?
    ) {
        self.progress = progress
        self.hasCaughtUp = hasCaughtUp
        self.maxBytes = maxBytes
        self.memory = memory
        self.lookUp = lookUp
        self.interruption = interruption
        writer.room = min(maxBytes, SchemaLimits.decodedSize)
    }

    /// Judges a batch, and adds to the schemas that have passed.
    ///
    /// With a `rule`, each record must also be a change that it can merge, and with `rows` it must become a row.
    /// With a `keyCheck`, its key must have the table's form.
    mutating func verdict(
        on check: BatchCheck, _ schemas: inout PassedSchemas, merging rule: MergeRule?,
        decoding rows: RecordCheck?, keyCheck: (_ showsKeys: Bool) -> KeyFormCheck?
    )
        throws(Interruption) -> BatchCheck.Verdict
    {
        let keys: KeyFormCheck? = keyCheck(true)
        var problems: [RecordProblem] = []
        var reason: String?
        var interruption: Interruption?
        var index: Int32 = 0
        var expanded: Int = 0
        let bytes = check.bytes
        let memory = memory
        defer { memory.enter(-expanded - heldBytes) }
        func expand(to count: Int) {
            memory.enter(count - expanded)
            expanded = count
        }
        do throws(RecordBatchError) {
            let batch = try unsafe RecordBatch(atFrontOf: bytes.span.bytes)
            try batch.forEachRecord(expandingTo: check.maxExpandedBytes, taking: expand) { record in
                defer { index += 1 }
                guard index >= progress.passedCount else { return true }
                do throws(Interruption) {
                    if let sentence = try problem(of: record, &schemas) {
                        problems.append(RecordProblem(index: index, reason: .schema(sentence)))
                    } else if let sentence = try misfit(
                        of: record, in: check, rule, rows, keys, showsContent: true)
                    {
                        problems.append(RecordProblem(index: index, reason: .schema(sentence)))
                        if reason == nil {
                            reason = try misfit(
                                of: record, in: check, rule, rows, keyCheck(false),
                                showsContent: false)
                        }
                    }
                } catch {
                    interruption = error
                    progress.passedCount = index
                }
                return interruption == nil && problems.count < RecordProblem.maxNamed
            }
        } catch {
            return .refused(error)
        }
        // One bad record is enough, also if there is no time for the others.
        if let reason { return .unfit(problems, reason: reason) }
        guard problems.isEmpty else { return .refused(.records(problems)) }
        if let interruption { throw interruption }
        return .passed
    }

    /// Returns why a created or a merged table cannot take a record.
    private mutating func misfit(
        of record: borrowing Record, in check: BatchCheck, _ rule: MergeRule?, _ rows: RecordCheck?,
        _ keys: KeyFormCheck?, showsContent: Bool
    ) throws(Interruption) -> String? {
        if let sentence = try flaw(of: record, by: rule) { return sentence }
        if let sentence = try problem(of: record, by: rows, keys, showsContent: showsContent) {
            return sentence
        }
        return try problem(ofKeyIn: record, by: keys, of: check.keyedTable)
    }

    private mutating func flaw(of record: borrowing Record, by rule: MergeRule?)
        throws(Interruption) -> String?
    {
        guard let rule else { return nil }
        hold(4 * (record.value?.byteCount ?? 0))
        do {
            try rule.check(record)
            return nil
        } catch let error as DataError {
            return
                "The change cannot be merged: \(error.withoutContent.prefix(Self.maxReasonBytes))."
        } catch {
            throw .behind
        }
    }

    private mutating func problem(
        of record: borrowing Record, by rows: RecordCheck?, _ keys: KeyFormCheck?,
        showsContent: Bool
    )
        throws(Interruption) -> String?
    {
        guard let rows else { return nil }
        hold(4 * (record.value?.byteCount ?? 0))
        let found: (RecordPart, DataError)?
        do { found = try rows.problem(of: record) } catch { throw .behind }
        guard let (part, error) = found else { return nil }
        guard hasCaughtUp else { throw .behind }
        let verb: String = "could not be read as a row of the table"
        let sentence: String =
            showsContent || error == .noSchemaID
            ? Self.sentence(part, verb, error)
            : "The \(part.rawValue) \(verb); `strom produce` shows why if it sends the record."
        guard error == .noSchemaID else {
            guard part == .key, let keys, let key = record.key else { return sentence }
            return sentence + keys.advice(on: key)
        }
        return sentence
            + " Write rows with `strom table load`, or use a serializer for the schema registry."
            + (part == .key
                ? " Keys in plain JSON need a table in the format plain-json; if it has that format, set strom.lake.key=latest."
                : " Plain JSON needs a JSON Schema and strom.lake.value=latest.")
    }

    private func problem(
        ofKeyIn record: borrowing Record, by keys: KeyFormCheck?, of table: TopicDefinition?
    ) throws(Interruption) -> String? {
        // A repair must be able to delete the rows in other forms.
        guard let keys, let key = record.key,
            record.value != nil || table?.state.divergedKeys.isEmpty != false
        else { return nil }
        let mayNameSchema: Bool = key[at: 0] == 0 || record.headerCount > 0
        guard !mayNameSchema || !needsRegistry,
            let outcome = try? keys.outcome(of: key, in: record)
        else { throw .behind }
        switch outcome {
        case .passed: return nil
        case .extends(let form): throw .keyForm(form)
        case .refused(let sentences):
            guard hasCaughtUp || key[at: 0] != 0 else { throw .behind }
            return sentences
        }
    }

    private mutating func problem(of record: borrowing Record, _ schemas: inout PassedSchemas)
        throws(Interruption) -> String?
    {
        if let interruption = interruption() { throw interruption }
        if let problem = try problem(of: record.key, in: record, &schemas.key) { return problem }
        return try problem(of: record.value, in: record, &schemas.value)
    }

    private mutating func problem(
        of data: RawSpan?, in record: borrowing Record, _ schemas: inout PassedSchemas.Part?
    ) throws(Interruption) -> String? {
        guard let data, var part = schemas.take() else { return nil }
        defer { schemas = part }
        guard let header = part.prefixes.header(of: record) else {
            return try problem(of: data, namedBy: data, inHeader: false, &part)
        }
        return try problem(of: data, namedBy: header, inHeader: true, &part)
    }

    private mutating func problem(
        of data: RawSpan, namedBy front: RawSpan, inHeader: Bool, _ part: inout PassedSchemas.Part
    ) throws(Interruption) -> String? {
        let index: Int
        if let known = part.prefixes.index(atFrontOf: front, inHeader: inHeader) {
            index = known
        } else {
            switch try pass(front, inHeader: inHeader, as: part.name, by: part.rule) {
            case .failure(let error): return Self.sentence(part.name, "is refused", error)
            case .success(let new):
                index = part.add(new, maxBytes: maxBytes)
                uncheckedPattern = uncheckedPattern ?? new.uncheckedPattern
            }
            hasLearned = true
        }
        guard let codec = part.passed[index].codec else { return nil }
        let start = inHeader ? 0 : part.passed[index].prefix.count
        if !progress.isLarge, Self.growth * data.byteCount > maxBytes {
            progress.isLarge = true
            throw .large
        }
        do {
            try decode(data.extracting(droppingFirst: start), by: codec)
            return nil
        } catch {
            return Self.sentence(part.name, "does not fit its schema", error)
        }
    }

    /// Asks the registry about the schema that the bytes name.
    private mutating func pass(
        _ front: RawSpan, inHeader: Bool, as part: RecordPart, by rule: RecordRule
    ) throws(Interruption) -> Result<RecordRule.AcceptedPrefix, DataError> {
        let frame = front.extracting(first: Self.maxFrameBytes)
        let bytes: [UInt8] = unsafe frame.withUnsafeBytes { unsafe Array($0) }
        guard
            let identifier = try? SchemaFrame.identifier(of: bytes, header: inHeader ? bytes : nil)
        else {
            let reason =
                inHeader
                ? "the header \(part.header) has no GUID"
                : "it does not begin with the id of a schema"
            return .failure(DataError(reason))
        }
        if last?.part != part || last?.identifier != identifier {
            guard let schemas = lookUp(identifier, rule) else { throw .behind }
            last = (part, identifier, schemas)
        }
        do {
            return .success(try rule.pass(bytes, identifier, among: last?.schemas ?? []))
        } catch {
            guard hasCaughtUp else { throw .behind }
            return .failure(error)
        }
    }

    private mutating func decode(_ payload: RawSpan, by codec: any SchemaCore.Codec)
        throws(DataError)
    {
        // With `growth`, decoding the largest payload may take half of the broker's memory.
        let largest = maxBytes / 4
        guard payload.byteCount <= largest else {
            throw DataError(
                "it has more than \(largest) bytes, the most that strom.memory.bytes allows")
        }
        hold(Self.growth * payload.byteCount)
        writer.removeAll()
        defer { hold(2 * writer.count) }
        try codec.decode(payload, into: &writer)
    }

    private mutating func hold(_ bytes: Int) {
        guard bytes > heldBytes else { return }
        memory.enter(bytes - heldBytes)
        heldBytes = bytes
    }

    private static func sentence(_ part: RecordPart, _ verb: String, _ error: DataError) -> String {
        let reason = String(decoding: error.description.utf8.prefix(maxReasonBytes), as: UTF8.self)
        return "The \(part.rawValue) \(verb): \(reason)."
    }
}
