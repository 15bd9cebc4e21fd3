import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaProtocol
import KeyedTables
import MergeEngines
import RecordText
import SchemaCore
import SchemaFormats
import Syscalls
import TableWriting

/// Checks the records of a dry run as the input of their merged table would.
struct MergeTrial {
    private let rule: MergeRule
    private let call: ApiCall

    /// Returns nil unless the table is a merged one that checks its changes.
    init?(of table: any WritableTable, _ call: ApiCall) {
        let settings: TopicConfiguration = table.configuration
        guard settings.definition.checksChanges(atLevel: call.broker.image.clusterVersion),
            let schemas = try? table.supplier(of: .value).schemas.get(),
            let rule = MergeRule(
                of: table.name, settings.definition, settings.validation.valueStrategy)
        else { return nil }
        rule.use(schemas)
        self.rule = rule
        self.call = call
    }

    /// Refuses the first record that could not be merged, whatever its key's row is.
    func check(_ records: borrowing RecordList) throws {
        guard !records.items.isEmpty else { return }
        var builder: RecordBatchBuilder = RecordBatchBuilder()
        let now: Int64 = call.broker.wallTime.rawValue
        for item in records.items { records.append(item, at: now, to: &builder) }
        try call.hold(3 * builder.byteCount)
        let bytes: ByteBuffer = builder.finish()
        var passedCount: Int = 0
        var failure: (any Error)?
        try RecordBatch(atFrontOf: bytes.bytes).forEachRecord { record in
            do {
                try rule.check(record)
                passedCount += 1
            } catch { failure = error }
            return failure == nil
        }
        guard let failure else { return }
        guard let flaw = failure as? DataError else {
            throw ApiError(503, "the table's schemas are changing", advice: "Try again.")
        }
        throw ApiError(
            422,
            "rows[\(records.items[passedCount].origin)]: the change cannot be merged: \(flaw.withoutContent)"
        )
    }
}
