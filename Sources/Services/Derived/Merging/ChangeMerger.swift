import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaProtocol
import LogEngine
import SchemaCore
import SchemaRegistry
import SchemaService
import ServiceToolkit
import Syscalls
import Telemetry

/// The result of merging one page of changes.
struct MergedPage {
    /// The last row of each key that has changed.
    var rows: [[UInt8]: MergedRow] = [:]
    var changeCount: Int = 0
    var skippedCount: Int = 0
    /// The last change that could not be merged.
    var skipped: (offset: Offset, reason: String)?
}

/// Turns the pages of a merged table's input into rows, with the old rows and the schemas that this needs.
final class ChangeMerger {
    private let runner: ServiceRunner
    private let context: DerivingContext
    private var rule: (settings: TopicConfiguration, rule: MergeRule)?
    /// The last change that each partition has skipped.
    private var skipped: [Int32: (alert: NodeAlert, time: Instant)] = [:]
    /// When to retry each partition whose index is being built; it is skipped until then, so that the others need not wait.
    private var resting: [Int32: Instant] = [:]

    /// A page ends early when its rows have this size.
    private static let maxPageBytes: Int = 4 << 20
    /// How long the alert stays after a skipped change.
    private static let alertMs: Int64 = 3_600_000

    init(_ runner: ServiceRunner, _ context: DerivingContext) {
        self.runner = runner
        self.context = context
    }

    func alerts(of table: String) -> [NodeAlert] {
        let recent: [NodeAlert] = skipped.sorted { $0.key < $1.key }.compactMap {
            runner.now.milliseconds(since: $1.time) < Self.alertMs ? $1.alert : nil
        }
        guard let doubt = rule?.rule.doubt else { return recent }
        return recent + [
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
            rule = MergeRule(of: derivation.topic.name, settings).map { (settings, $0) }
        }
        rule?.rule.schemas.expire()
        guard !pages.isEmpty, rule?.rule.needsOldRows == true else { return OldRows() }
        let now: Instant = runner.now
        let ready: [SourcePage] = pages.filter { resting[$0.partition] ?? now <= now }
        var keys: [[UInt8]] = []
        var seen: Set<[UInt8]> = []
        for page in ready {
            // A damaged page is ignored here, and reported when it is merged.
            _ = try? page.read { record, _, _ in
                guard let key = record.key?.array else { return true }
                if page.log.newRows[key] == nil, seen.insert(key).inserted { keys.append(key) }
                return true
            }
        }
        let old: OldRows = try await OldRows(
            of: keys, in: ready.map(\.partition), of: derivation.topic.name, runner)
        for partition in old.lagging {
            resting[partition] = runner.now.advanced(byMilliseconds: 1000)
        }
        return old
    }

    /// Merges the changes of a page up to the first whose old row is not known.
    func merge(
        _ page: SourcePage, with old: OldRows, into batches: inout DerivedBatches,
        _ merged: inout MergedPage
    ) async throws {
        guard let rule = rule?.rule else {
            throw ReadError.permanent("this broker does not know its \(TopicSettings.mergeName)")
        }
        while try !merge(page, by: rule, old, &batches, &merged) {
            guard let registry = runner.broker.service(RegistryService.self) else { return }
            switch try await runner.result(of: { registry.schemas(on: runner.broker, $0) }) {
            case .success(let schemas): rule.use(schemas)
            case .failure(let answer):
                throw ReadError.permanent("the schema registry is not available: \(answer.message)")
            }
            batches = DerivedBatches(from: page.log.end)
            merged = MergedPage()
        }
        if batches.next == page.log.end, let failure = old.failure { throw failure }
    }

    /// Returns false if the registry must be asked first.
    private func merge(
        _ page: SourcePage, by rule: MergeRule, _ old: OldRows, _ batches: inout DerivedBatches,
        _ merged: inout MergedPage
    ) throws(ReadError) -> Bool {
        precondition(
            batches.next == page.log.end && merged.changeCount == 0, "a page is merged twice")
        var lacksSchema: Bool = false
        let next: Offset = try page.read { record, header, offset in
            guard batches.byteCount < Self.maxPageBytes else { return false }
            let key: [UInt8] = rule.needsOldRows ? record.key?.array ?? [] : []
            let before: MergedRow? =
                rule.needsOldRows
                ? merged.rows[key] ?? page.log.newRows[key] ?? old.rows[key] : MergedRow()
            guard let before else { return record.key == nil }
            batches.codec = header.attributes.compression ?? .none
            let time: Int64 = header.timestamp(ofDelta: record.timestampDelta)
            do {
                var row: MergedRow? = try rule.apply(
                    record, to: before, at: offset, timestamp: time, into: &batches)
                row?.offset = offset
                if rule.needsOldRows, let row { merged.rows[key] = row }
            } catch let error as DataError {
                merged.skippedCount += 1
                merged.skipped = (offset, error.withoutContent)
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
    func noteAppend(of page: MergedPage, to partition: TopicPartition) {
        precondition(
            (page.skipped == nil) == (page.skippedCount == 0), "a skipped change has no reason")
        context.count(changes: page.changeCount, skipped: page.skippedCount)
        guard let (offset, reason) = page.skipped else { return }
        let index: Int32 = partition.partition.rawValue
        let alert: NodeAlert = NodeAlert(
            .failingMerge, subject: "changes of \(partition)",
            problem:
                "the change at offset \(offset) of \(partition) was skipped: \(reason.prefix(300))",
            advice:
                "`strom consume \(partition.topic)\(MergeInput.suffix) --partition \(index) --offset \(offset)` shows it. "
                + "Correct its producer, and send it again. The alert ends an hour after the last such change."
        )
        skipped[index] = (alert, runner.now)
    }
}
