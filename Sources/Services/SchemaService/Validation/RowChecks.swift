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
    /// All that a check was made from.
    private struct Origin: Equatable {
        let settings: LakeTableConfiguration
        let validation: SchemaValidation
        let isKeyed: Bool
        let declaredVersion: DeclaredVersion?
        let revision: Int
    }

    private let copy: RegistryCopy
    private let idle: Lender<(check: RecordCheck, origin: Origin)> = Lender()

    init(_ copy: RegistryCopy) { self.copy = copy }

    /// Calls `body` with the check of a batch's table, or with nil if no table checks the batch.
    func with<Result>(
        checkFor batch: BatchCheck, hasCaughtUp: Bool, on broker: BrokerCore,
        _ body: (RecordCheck?) throws(BatchScan.Interruption) -> Result
    ) throws(BatchScan.Interruption) -> Result {
        guard let settings = batch.rows else { return try body(nil) }
        let origin: Origin = Origin(
            settings: settings, validation: batch.validation, isKeyed: batch.keyedTable != nil,
            declaredVersion: batch.definition.declaredVersion, revision: copy.figures.revision)
        let known: RecordCheck? = idle.take(for: batch.topicID).flatMap {
            $0.origin == origin ? $0.check : nil
        }
        // A copy of the registry that lacks a new table's schemas would let everything pass.
        guard let check = try? known ?? newCheck(for: batch, settings, hasCaughtUp, broker),
            hasCaughtUp || !check.lacksSchema
        else { throw .behind }
        defer { idle.giveBack((check, origin), for: batch.topicID) }
        return try body(check)
    }

    private func newCheck(
        for batch: BatchCheck, _ settings: LakeTableConfiguration, _ hasCaughtUp: Bool,
        _ broker: BrokerCore
    ) throws -> RecordCheck? {
        guard copy.use({ $0.mayAnswer(hasCaughtUp: hasCaughtUp, in: broker.image) }) else {
            return nil
        }
        let keys: SubjectSupplier = supplier(of: .key, for: batch)
        let values: SubjectSupplier = supplier(of: .value, for: batch)
        values.follow(batch.definition)
        return try RecordCheck(
            TableColumns(mapping: settings.mapping ?? 2, unwraps: settings.unwraps),
            modes: ColumnModes(
                key: ColumnMode(rawValue: settings.key) ?? .bytes,
                value: ColumnMode(rawValue: settings.value) ?? .bytes),
            exempt: masks(for: batch, broker).map(\.path), isKeyed: batch.keyedTable != nil
        ) { $0 == .key ? keys : values }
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
                [self] in supplier(of: .key, for: batch)
            }
        }
    }

    private func supplier(of part: RecordPart, for batch: BatchCheck) -> SubjectSupplier {
        let strategy: SchemaValidation.Strategy =
            part == .key ? batch.validation.keyStrategy : batch.validation.valueStrategy
        let supplier: SubjectSupplier = SubjectSupplier()
        supplier.schemas = .success(
            PartSchemas(part, of: batch.topicName, strategy, copy.recordSchemas.catalog))
        return supplier
    }

    /// An update copies the masked fields of a row, so its refusal would tell something about their values.
    private func masks(for batch: BatchCheck, _ broker: BrokerCore) -> [FieldMask] {
        broker.configuration.admin.masks.filter {
            $0.applies(to: batch.topicName) || $0.applies(to: batch.topicName + MergeInput.suffix)
        }
    }
}
