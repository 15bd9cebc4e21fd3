import Administration
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import KafkaProtocol
import RecordText
import Security
import ServiceToolkit
import Syscalls
import TableReading
import Telemetry

/// TRUNCATE, DELETE and the replacement of rows in a table without a primary key; `DeletedRows` has the idea.
///
/// The call keeps nothing, so a client may repeat it at any broker. The broker stores the runs as its own finding,
/// because deleting rows needs no permission to change settings.
struct RowDeletion {
    static var endpoints: [Endpoint] {
        [
            Endpoint(
                "POST", "/topics/{topic}/deletions", query: ["topicId", "badRecords"], pool: .scans
            ) { .json(try RowDeletion($0, truncates: false).run()) },
            Endpoint("POST", "/topics/{topic}/truncate", query: ["topicId"], pool: .scans) {
                .json(try RowDeletion($0, truncates: true).run())
            },
        ]
    }

    private let call: ApiCall
    private let topic: TopicImage
    private let query: RowQuery
    private let transaction: ImportTransaction?
    private let truncates: Bool
    private let isDryRun: Bool

    /// A report to the controller may get lost, and is repeated after this time.
    private static let retryMs: Int64 = 500

    private init(_ call: ApiCall, truncates: Bool) throws {
        let name: String = call.parameters[0]
        try call.requireRead(of: name)
        try call.require(.delete, onTopic: name)
        let body: BodyValue = try BodyValue(call.body()).object(
            truncates ? ["dryRun"] : ["filter", "all", "transaction", "dryRun"])
        let filter: String? = try body["filter"].given?.filter()
        query = try RowQuery(
            placesWhere: filter,
            badRecords: call.query.choice("badRecords", of: [.fail, .skip], \.rawValue))
        guard try truncates || body["all"].given?.flag() ?? false == (filter == nil),
            filter?.allSatisfy(\.isWhitespace) != true
        else {
            throw ApiError(
                400, "the body needs either a filter that is not empty, or all with the value true")
        }
        transaction = try call.body().field("transaction", "text", \.string).map {
            try ImportTransaction($0, for: call)
        }
        isDryRun = try body["dryRun"].given?.flag() ?? false
        guard let topic = call.broker.image.topics[name] else {
            throw ClientError.noSuchTopic(name)
        }
        _ = try TableReader(of: name, query, for: call)
        self.call = call
        self.topic = topic
        self.truncates = truncates
        try check()
    }

    private func check() throws {
        let configuration: TopicConfiguration = call.broker.configuration(of: topic)
        if let objection = topic.objectionToDeletions(under: configuration) {
            throw ApiError(409, objection.reason, advice: objection.advice)
        }
        guard call.broker.image.clusterVersion >= DeletedRows.clusterLevel else {
            throw ApiError(
                409, "deleting rows needs strom.cluster.version \(DeletedRows.clusterLevel)",
                advice: "Finish the upgrade of the cluster.")
        }
        if let closure = call.broker.image.closure { throw ApiError(409, closure.sentence) }
        guard truncates else { return }
        guard !topic.definition.isProtected else {
            throw ApiError(409, "topic \(topic.name) has \(TopicSettings.protectionName)=true")
        }
        guard configuration.cleanupPolicy.contains(.delete) else {
            throw ApiError(
                409, "only compaction removes records of \(topic.name)",
                advice: "Add delete to its cleanup.policy.")
        }
    }

    /// The deleted rows as this broker knows them now.
    private var present: DeletedRows {
        call.broker.image.topics[topic.id]?.deletedRows ?? DeletedRows()
    }

    private func run() throws -> JSON {
        if let transaction, !isDryRun,
            present.pending?.producerID == transaction.producerID
                || present.replacers.contains(transaction.producerID)
        {
            return try answer(deleted: nil, written: nil, warning: commit(transaction))
        }
        let old: DeletedRows = try settledRows()
        let firsts: [Int32: Offset] = try transaction.map(firstRecords) ?? [:]
        let heldBytes: Int = call.heldBytes
        let open: () throws -> TableReader = { [call, topic, query] in
            try call.hold(heldBytes - call.heldBytes)
            return try TableReader(of: topic.name, query, for: call)
        }
        let written: Int64 =
            try transaction.map {
                try TableReader.countNewRows(
                    of: ProducerID(rawValue: $0.producerID), from: firsts, in: open)
            } ?? 0
        guard let found = try TableReader.findRows(in: open) else { throw scattered }
        var kept: DeletedRows = old
        kept.forget { found.cleanEnds.dropFirst(Int($0)).first ?? 0 }
        let replacement: DeletedRows.Replacement? = transaction.flatMap {
            firsts.isEmpty ? nil : self.replacement(by: $0, from: firsts, of: found.runs)
        }
        let new: DeletedRows = replacement.map(kept.preparing) ?? kept.adding(found.runs)
        guard new.fits else { throw scattered }
        if isDryRun {
            let losses: [Loss] =
                try truncates
                ? call.losses(of: [.truncate(topic.name)])
                : [Loss(.rows, of: topic.name, count: found.count)]
            return answer(deleted: found.count, written: written, warning: nil).with([
                ("losses", losses.preview)
            ])
        }
        guard replacement != nil || !found.runs.isEmpty else {
            return answer(deleted: found.count, written: written, warning: nil)
        }
        try store(new)
        let warning: String? = try transaction.flatMap {
            replacement == nil ? nil : try commit($0, isFirstAttempt: true)
        }
        call.log.info(
            replacement == nil ? "deleted rows" : "replaced rows",
            [
                "topic": topic.name, "rows": found.count.map { "\($0)" } ?? "all",
                "principal": call.request.user,
            ])
        if truncates { try deleteRecords(found.runs) }
        return answer(deleted: found.count, written: written, warning: warning)
    }

    private func answer(deleted: Int64?, written: Int64?, warning: String?) -> JSON {
        let isResting: Bool =
            topic.definition.lake == nil
            && call.broker.image.lakeTables[topic: topic.id].map { $0.state != .dropped } == true
        let resting: String? =
            isResting
            ? "The lake table of \(topic.name) keeps deleted rows until strom.lake is set again."
            : nil
        return .object([
            ("deleted", deleted.map(JSON.int) ?? .null),
            ("written", written.map(JSON.int) ?? .null), ("revision", .int(present.revision)),
            ("warning", JSON(warning ?? resting)),
        ])
    }

    private var scattered: ApiError {
        ApiError(
            409,
            "the deleted rows of \(topic.name) would lie in too many places between its other rows",
            advice:
                "Replace the whole table, with its rows sorted by the filter's columns, or give it a primary key."
        )
    }

    /// Returns the deleted rows, unless another replacement is pending.
    private func settledRows() throws -> DeletedRows {
        let rows: DeletedRows = present
        guard let pending = rows.pending else { return rows }
        throw ApiError(
            503, "another replacement of rows of \(topic.name) is being committed",
            advice:
                "Try again. If its writer is gone, end it with `strom txn abort \(pending.transactionalID)`."
        )
    }

    /// Returns where an open transaction begins in each partition that has records of it.
    private func firstRecords(of transaction: ImportTransaction) throws -> [Int32: Offset] {
        let known: TransactionDescription = try call.client.describeTransaction(transaction.id)
        guard ["Ongoing", "Empty"].contains(known.state),
            known.producerID.rawValue == transaction.producerID,
            known.producerEpoch.rawValue == transaction.epoch
        else {
            // An earlier call may have committed it through a broker that is ahead of this one.
            throw known.state.hasSuffix("Commit")
                ? ApiError(
                    503, "the transaction is committed, and no replacement by it is known",
                    advice: "Try again. If you have committed it yourself, the old rows stay.")
                : ApiError(409, "the transaction is aborted, so no row is replaced")
        }
        var firsts: [Int32: Offset] = [:]
        for index in known.partitions.filter({ $0.topic == topic.name }).flatMap(\.partitions) {
            firsts[index] = try call.client.producers(
                topic: topic.name, partition: index
            ).first { $0.id == known.producerID }?.transactionStart
        }
        // Only a record in this table can tell readers how the transaction has ended.
        if firsts.isEmpty, let other = known.partitions.first(where: { $0.topic != topic.name }) {
            throw ApiError(
                409, "the transaction has rows for \(other.topic), but none for \(topic.name)",
                advice: "End the import, and delete the old rows in a call of its own.")
        }
        return firsts
    }

    private func replacement(
        by transaction: ImportTransaction, from firsts: [Int32: Offset], of replaced: OffsetRuns
    ) -> DeletedRows.Replacement {
        let layers: [OffsetRuns.Layer] = firsts.map { index, first in
            OffsetRuns.Layer(
                partition: index, epoch: topic.partition(index)?.leaderEpoch.rawValue ?? 0,
                lossCount: topic.partition(index)?.lossCount ?? 0,
                RangeSet(first.rawValue..<first.rawValue + 1))
        }
        return DeletedRows.Replacement(
            transactionalID: transaction.id, producerID: transaction.producerID,
            firstRecords: OffsetRuns(layers), replaced: replaced)
    }

    /// Has the controller store the next revision, unless another statement has come between.
    private func store(_ new: DeletedRows) throws {
        try report { $0.revision < new.revision ? new : nil }
        guard call.broker.image.topics[topic.id]?.hasStored(new) == true else {
            throw ApiError(
                503, "another statement has deleted rows of \(topic.name) meanwhile",
                advice: "Try again.")
        }
        try call.client.awaitDeletions(upTo: new.revision, of: topic.name)
    }

    /// Reports what `next` makes of the present revision, until that is nil.
    private func report(_ next: (DeletedRows) -> DeletedRows?) throws {
        var due: Instant = .now()
        try call.awaitImage { image in
            guard let new = image.topics[topic.id].flatMap({ next($0.deletedRows) }) else {
                return true
            }
            guard due <= .now() else { return false }
            call.broker.report(.deletedRows(new), of: topic.id)
            due = Instant.now().advanced(byMilliseconds: Self.retryMs)
            return false
        }
    }

    /// Commits the transaction of a pending replacement and settles that, as far as an earlier call has not.
    ///
    /// - Returns: a warning if consumers do not get the new rows yet.
    private func commit(_ transaction: ImportTransaction, isFirstAttempt: Bool = false) throws
        -> String?
    {
        func isPending(in rows: DeletedRows) -> Bool {
            rows.pending?.producerID == transaction.producerID
        }
        var warning: String?
        if isPending(in: present) {
            try call.client.awaitDeletions(upTo: present.revision, of: topic.name)
            do {
                warning = try transaction.commitVisibly(by: call.client)
            } catch let error as ClientError
                where error.answeredCode == .transactionalIdAuthorizationFailed && isFirstAttempt
            {
                try report { isPending(in: $0) ? $0.settling(isCommitted: false) : nil }
                throw error
            }
            try report { isPending(in: $0) ? $0.settling(isCommitted: true) : nil }
        }
        guard present.replacers.contains(transaction.producerID) else {
            throw ApiError(409, "the transaction is aborted, so no row is replaced")
        }
        try call.client.awaitDeletions(upTo: present.revision, of: topic.name)
        return warning
    }

    /// Takes the records from consumers too, up to the first open transaction.
    private func deleteRecords(_ runs: OffsetRuns) throws {
        for layer in runs.layers {
            _ = try call.client.deleteRecords(
                before: Offset(rawValue: layer.offsets.firstGap(from: 0)),
                of: PartitionName(topic.name, layer.partition))
        }
    }
}
