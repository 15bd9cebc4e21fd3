import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import MergeEngines
import SchemaCore
import SchemaRegistry
import SchemaService
import ServiceToolkit
import Spooling
import Syscalls
import Telemetry

/// The result of merging one page of changes.
struct MergedPage {
    /// The last row of each key that has changed; nil if the engine keeps no rows.
    var rows: [KeyHash: MergedRow]? = [:]
    var changeCount: Int = 0
    /// How many rows have expired, and whether the page has a tombstone for that, even one that has come too late.
    var expiredCount: Int = 0
    var hasExpiry: Bool = false
    var skipped: SkippedChanges?
    /// The change before which the page has ended, because the table has `strom.merge.errors=stop`.
    var obstacle: SkippedChanges?
}

/// Turns the pages of a merged table's input into rows, with the old rows and the schemas that this needs.
final class ChangeMerger {
    private let runner: ServiceRunner
    private let context: DerivingContext
    private var rule: (settings: TopicConfiguration, rule: MergeRule)?
    /// The revision of this broker's registry when the rule last got its schemas.
    private var revision: Int?
    private var notes: SkipNotes = SkipNotes()
    /// The change before which each partition has stopped.
    private var obstacles: [Int32: SkippedChanges] = [:]
    /// When to retry each partition that has stopped, or whose index is being built; it is skipped until then, so that the others need not wait.
    private var resting: [Int32: Instant] = [:]

    /// A page ends early when its rows have this size.
    private static let maxPageBytes: Int = 4 << 20
    private static let restMs: Int64 = 1000

    init(_ runner: ServiceRunner, _ context: DerivingContext) {
        self.runner = runner
        self.context = context
    }

    /// Whether the controller has yet to learn of skipped changes.
    var hasUnsavedSkips: Bool { !notes.isEmpty }

    /// Tells the controller of skipped changes, and returns the alerts of some partitions.
    func conclude(_ partitions: [Int32], of derivation: Derivation) -> [NodeAlert] {
        guard let input = derivation.input else { return [] }
        if let request = notes.request(about: derivation.topic, input, now: runner.now),
            context.control.answer(request, on: runner.broker) == nil
        {
            runner.broker.askController(request) { _ in }
        }
        let table: String = input.table
        var alerts: [NodeAlert] = partitions.compactMap { notes.alert(of: $0, input) }
        if let conflict = rule?.rule.conflict {
            alerts.append(
                NodeAlert(
                    .skippedChanges, subject: "schemas of \(table)",
                    problem:
                        "the schemas of \(table) do not suit its \(TopicSettings.mergeName): \(conflict.error)",
                    advice:
                        "Some changes cannot be merged until you register a version in Avro or JSON Schema that has the fields of all others."
                ))
        }
        guard let doubt = rule?.rule.doubt else { return alerts }
        return alerts + [
            NodeAlert(
                .failingMerge, subject: "functions of \(table)",
                problem: "the \(TopicSettings.mergeName) of \(table) names \(doubt)",
                advice:
                    "If it is misspelt, the real field has only its last value: correct the setting, and write those rows again. "
                    + "Otherwise the alert ends when a change has the field.")
        ]
    }

    /// Takes the table's present settings, and finds the old rows for a round's pages.
    func prepare(_ pages: [SourcePage], of derivation: Derivation) async throws -> OldRows {
        guard derivation.input != nil else { return OldRows() }
        let settings: TopicConfiguration = runner.broker.configuration(of: derivation.topic)
        if rule?.settings != settings {
            rule = MergeRule(
                of: derivation.topic.name, settings.definition, settings.validation.valueStrategy,
                maxRowBytes: settings.maxMessageBytes
            ).map { (settings, $0) }
            revision = nil
        }
        // A new version may begin or end a conflict among the schemas.
        if let rule = rule?.rule, revision != registry?.revision,
            revision != nil
                || rule.mergesFields && runner.broker.image.topics[SchemasTopic.name] != nil
        {
            _ = try await loadSchemas(for: rule)
        }
        rule?.rule.expireSchemas()
        let pages: [SourcePage] = pages.filter {
            rule?.rule.needsOldRows == true || $0.log.expectsExpiry
        }
        guard !pages.isEmpty else { return OldRows() }
        let now: Instant = runner.now
        let ready: [SourcePage] = pages.filter {
            resting[$0.partition] ?? now <= now && $0.log.knowsOldRows
        }
        var keys: [[UInt8]] = []
        var seen: Set<KeyHash> = []
        for page in ready {
            // A damaged page is ignored here, and reported when it is merged.
            _ = try? page.read { record, _, _ in
                guard let key = record.key else { return true }
                let hash: KeyHash = KeyHash(inProcessOf: key)
                if page.log.recentRow(of: hash) == nil, seen.insert(hash).inserted {
                    keys.append(key.array)
                }
                return true
            }
        }
        let old: OldRows = try await OldRows(
            of: keys, in: Dictionary(uniqueKeysWithValues: ready.map { ($0.partition, $0.log) }),
            of: derivation.topic.name, readsTombstones: rule?.rule.remembersDeletes == true, runner)
        for partition in old.lagging {
            resting[partition] = runner.now.advanced(byMilliseconds: Self.restMs)
        }
        return old
    }

    private var registry: RegistryService? { runner.broker.service(RegistryService.self) }

    /// Gives a rule the registry's latest schemas, or returns why that is not possible.
    private func loadSchemas(for rule: MergeRule) async throws -> String? {
        guard let registry else { return "this node is no broker" }
        let result = try await runner.result { registry.schemas(on: runner.broker, $0) }
        revision = registry.revision
        switch result {
        case .success(let schemas): rule.use(schemas)
        case .failure(let answer): return answer.message
        }
        return nil
    }

    /// Merges the changes of a page up to the first whose old row is not known, and returns whether they may be appended.
    func merge(
        _ page: SourcePage, of input: MergeInput, with old: OldRows,
        into batches: inout DerivedBatches,
        _ merged: inout MergedPage
    ) async throws -> Bool {
        guard let rule = rule?.rule else {
            throw ReadError.permanent("this broker does not know its \(TopicSettings.mergeName)")
        }
        let partition: Int32 = page.partition
        if resting[partition] ?? runner.now <= runner.now {
            while try !merge(
                page, by: rule, old, passing: input.passes[partition], &batches, &merged)
            {
                if let reason = try await loadSchemas(for: rule) {
                    throw ReadError.permanent("the schema registry is not available: \(reason)")
                }
                batches = DerivedBatches(from: page.log.end)
                merged = MergedPage()
            }
            if let obstacle = merged.obstacle { obstacles[partition] = obstacle }
            page.log.expectsExpiry = merged.hasExpiry
        }
        if batches.next == page.log.end {
            if merged.obstacle != nil {
                resting[partition] = runner.now.advanced(byMilliseconds: Self.restMs)
            }
            if let obstacle = obstacles[partition], obstacle.first == page.log.end.rawValue {
                throw ReadError.permanent(
                    "the change at offset \(obstacle.first) cannot be merged: \(obstacle.reason); "
                        + "`strom topic resume \(input.table) --skip` passes it")
            }
            if let failure = old.failure { throw failure }
        }
        return merged.skipped.map { notes.admit($0, in: partition, input) }
            ?? true
    }

    /// Returns false if the registry must be asked first.
    private func merge(
        _ page: SourcePage, by rule: MergeRule, _ old: OldRows, passing passed: Int64?,
        _ batches: inout DerivedBatches, _ merged: inout MergedPage
    ) throws(ReadError) -> Bool {
        precondition(
            batches.next == page.log.end && merged.changeCount == 0, "a page is merged twice")
        let needsOldRows: Bool = rule.needsOldRows || page.log.expectsExpiry
        let changeTime: ChangeTime? =
            rule.table.expiresRows
            ? ChangeTime(milliseconds: context.wallTime(on: runner.broker).rawValue) : nil
        if !needsOldRows { merged.rows = nil }
        var lacksSchema: Bool = false
        let next: Offset = try page.read { record, header, offset in
            guard batches.byteCount < Self.maxPageBytes else { return false }
            let isExpiry: Bool = ExpiryTombstone.offset(in: record) != nil
            if isExpiry { merged.hasExpiry = true }
            guard needsOldRows || !isExpiry else { return false }
            var key: KeyHash?
            var before: MergedRow = MergedRow()
            if needsOldRows {
                guard let bytes = record.key else { return true }
                let hash: KeyHash = KeyHash(inProcessOf: bytes)
                guard let row = merged.rows?[hash] ?? page.log.recentRow(of: hash) ?? old.rows[hash]
                else { return false }
                (key, before) = (hash, row)
            }
            batches.codec = header.attributes.compression ?? .none
            let time: Int64 = header.timestamp(ofDelta: record.timestampDelta)
            do {
                var row: MergedRow? = batches.add(
                    try rule.apply(record, to: before, keepsRows: needsOldRows), of: record,
                    at: offset, timestamp: time, changeTime)
                if isExpiry, row != nil { merged.expiredCount += 1 }
                row?.offset = offset
                if let key, let row { merged.rows?[key] = row }
            } catch let error as DataError {
                let change: SkippedChanges = SkippedChanges(
                    at: offset.rawValue, reason: error.withoutContent)
                let level: Int16 = runner.broker.image.clusterVersion
                guard !rule.table.stopsAtErrors(atLevel: level) || offset.rawValue == passed else {
                    merged.obstacle = change
                    return false
                }
                merged.skipped = change.following(merged.skipped)
            } catch {
                lacksSchema = true
            }
            merged.changeCount += 1
            return !lacksSchema
        }
        batches.end(at: next)
        return !lacksSchema
    }

    /// Counts the changes of a page whose rows were appended.
    func noteAppend(of merged: MergedPage, from page: SourcePage, of input: MergeInput) {
        page.log.note(changeCount: merged.changeCount)
        context.count(
            changes: merged.changeCount, skipped: Int(merged.skipped?.count ?? 0),
            expired: merged.expiredCount)
        if let skipped = merged.skipped { notes.add(skipped, in: page.partition, input) }
    }
}

extension DerivedBatches {
    /// Adds the record that a change has led to, and returns the new row; nil if the old row stays.
    fileprivate mutating func add(
        _ outcome: MergeOutcome, of change: borrowing Record, at offset: Offset, timestamp: Int64,
        _ time: ChangeTime?
    ) -> MergedRow? {
        switch outcome {
        case .ignored: return nil
        case .taken(let row):
            if let time, change.value != nil {
                add(
                    like: change, at: offset, timestamp: timestamp, value: change.value,
                    headers: time.headers(nil, of: change), further: time.header)
            } else {
                add(like: change, at: offset, timestamp: timestamp, value: change.value)
            }
            return row
        case .merged(let row, let headers):
            if let value = row.value {
                unsafe add(
                    like: change, at: offset, timestamp: timestamp, value: value.span.bytes,
                    headers: time?.headers(headers, of: change) ?? headers, further: time?.header)
            } else {
                add(like: change, at: offset, timestamp: timestamp, value: nil, headers: headers)
            }
            return row
        }
    }
}
