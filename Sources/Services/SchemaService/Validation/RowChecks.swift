import ClusterBroker
import ClusterMetadata
import Configuration
import Fields
import KeyedTables
import LakeColumns
import SchemaClient
import SchemaFormats
import SchemaRegistry
import TableWriting

/// Lends the checks by which a created table refuses the records that its readers could not decode.
final class RowChecks: Sendable {
    /// All that a check was made from, besides the registry.
    private struct Origin: Equatable {
        let settings: LakeTableConfiguration
        let validation: SchemaValidation
        let isKeyed: Bool
        let declaredVersion: DeclaredVersion?
    }

    /// A check between two batches.
    private final class Idle {
        let check: RecordCheck
        let suppliers: [SubjectSupplier]
        let origin: Origin
        let answers: RegistryAnswers

        init(
            _ check: RecordCheck, _ suppliers: [SubjectSupplier], _ origin: Origin,
            _ answers: RegistryAnswers
        ) {
            self.check = check
            self.suppliers = suppliers
            self.origin = origin
            self.answers = answers
        }
    }

    private let copy: RegistryCopy
    private let pool: PlanPool

    init(_ copy: RegistryCopy, _ pool: PlanPool) {
        self.copy = copy
        self.pool = pool
    }

    /// Calls `body` with the check of a batch's table, or with nil if no table checks the batch.
    func with<Result>(
        checkFor batch: BatchCheck, hasCaughtUp: Bool, on broker: BrokerCore,
        _ body: (RecordCheck?) throws(BatchScan.Interruption) -> Result
    ) throws(BatchScan.Interruption) -> Result {
        guard let settings = batch.rows else { return try body(nil) }
        let origin: Origin = Origin(
            settings: settings, validation: batch.validation, isKeyed: batch.keyedTable != nil,
            declaredVersion: batch.definition.declaredVersion)
        var known: Idle? = pool.take(of: batch.topicID) { (_: Idle) in true }
        if known?.origin != origin
            || known?.answers.hold(at: copy.figures.revision, in: copy.recordSchemas) != true
        {
            known = try? newCheck(for: batch, origin, hasCaughtUp, broker)
        }
        // A copy of the registry that lacks a new table's schemas would let everything pass.
        guard let known, hasCaughtUp || !known.check.lacksSchema else { throw .behind }
        defer {
            let own: Int = known.check.byteCount + known.answers.byteCount
            pool.keep(
                known, of: batch.topicID,
                byteCount: known.suppliers.reduce(own) { $0 + $1.shrink() })
        }
        if batch.keyedTable?.checkedKeyForm != nil,
            !compares(keysIn: known.check, beside: masks(for: batch, broker)),
            broker.image.overrides(of: .topic(batch.topicName))[UncheckedKeys.name] == nil
        {
            throw hasCaughtUp ? .uncheckedKeys : .behind
        }
        return try body(known.check)
    }

    /// Whether a check compares the columns of each key with those of its value; it leaves out masked ones.
    private func compares(keysIn check: RecordCheck, beside masks: [FieldMask]) -> Bool {
        guard let key = check.keyColumn, !check.lacksSchema else { return false }
        return !masks.map(\.path).contains { path in
            path[0] == RecordPart.key.rawValue
                || path[0] == RecordPart.value.rawValue
                    && (path.count == 1 || path[1] == "*"
                        || key.parts.contains { $0.sourceNames.contains(path[1]) })
        }
    }

    private func newCheck(
        for batch: BatchCheck, _ origin: Origin, _ hasCaughtUp: Bool, _ broker: BrokerCore
    ) throws -> Idle? {
        guard copy.use({ $0.mayAnswer(hasCaughtUp: hasCaughtUp, in: broker.image) }) else {
            return nil
        }
        let settings: LakeTableConfiguration = origin.settings
        let answers: RegistryAnswers = RegistryAnswers(at: copy.figures.revision)
        let registry: RecordSchemas = copy.recordSchemas.noting(in: answers)
        let keys: SubjectSupplier = supplier(of: .key, for: batch, from: registry)
        let values: SubjectSupplier = supplier(of: .value, for: batch, from: registry)
        values.follow(batch.definition)
        let check: RecordCheck = try RecordCheck(
            TableColumns(mapping: settings.mapping ?? 2, unwraps: settings.unwraps),
            modes: ColumnModes(
                key: ColumnMode(rawValue: settings.key) ?? .bytes,
                value: ColumnMode(rawValue: settings.value) ?? .bytes),
            exempt: masks(for: batch, broker).map(\.path), isKeyed: batch.keyedTable != nil
        ) { $0 == .key ? keys : values }
        return Idle(check, [keys, values], origin, answers)
    }

    /// Returns the check of a batch's keys against a stored form; `rows` is the batch's other check.
    func check(
        of keyForm: String?, for batch: BatchCheck, beside rows: RecordCheck?, showsKeys: Bool,
        on broker: BrokerCore
    ) -> KeyFormCheck? {
        StoredKeyForm(keyForm).map { stored in
            KeyFormCheck(
                stored, of: rows?.keyColumn,
                showsKeys: showsKeys && masks(for: batch, broker).isEmpty
            ) {
                [self] in supplier(of: .key, for: batch, from: copy.recordSchemas)
            }
        }
    }

    private func supplier(of part: RecordPart, for batch: BatchCheck, from registry: RecordSchemas)
        -> SubjectSupplier
    {
        let strategy: SchemaValidation.Strategy =
            part == .key ? batch.validation.keyStrategy : batch.validation.valueStrategy
        let supplier: SubjectSupplier = SubjectSupplier()
        supplier.schemas = .success(
            PartSchemas(part, of: batch.topicName, strategy, registry.catalog))
        return supplier
    }

    /// An update copies the masked fields of a row, so its refusal would tell something about their values.
    private func masks(for batch: BatchCheck, _ broker: BrokerCore) -> [FieldMask] {
        broker.configuration.admin.masks.filter {
            $0.applies(to: batch.topicName) || $0.applies(to: batch.topicName + MergeInput.suffix)
        }
    }
}
