import KafkaClient
import KafkaProtocol
import RecordText
import Syscalls
import TableFiles
import TableReading
import TableWriting

/// Writes the changes of one call of POST /rows, and repeats those whose rows another writer has changed meanwhile.
///
/// A record that was made from a stored row carries the offset below which that row was current, and the partition's
/// leader refuses it if the key has a later record (`WriteCondition`). The change is then made again from the new row.
struct RowDelivery {
    private(set) var transaction: ImportTransaction?
    /// Why a record may not replace the row of its key.
    private(set) var warning: String?
    /// For each change, the outcomes of its records in its last attempt.
    private var results: [[Delivery.Entry]]
    private let changes: [RowChange]
    private let columns: [String]?
    private let call: ApiCall

    /// It gives up when nothing could be written for so long.
    private static let patienceMs: Int64 = 5000

    /// `columns` are those of ``TableWriter/init(of:setting:)``.
    init(
        of changes: [RowChange], setting columns: [String]?, in transaction: ImportTransaction?,
        _ call: ApiCall
    ) {
        self.changes = changes
        self.columns = columns
        self.transaction = transaction
        self.call = call
        results = changes.map { _ in [] }
    }

    /// Returns the outcome of each record; it throws only if nothing was written.
    mutating func send() throws -> [Delivery.Entry] {
        var open: [RowChange] = changes
        do { try send(&open) } catch {
            guard results.joined().contains(where: \.outcome.mayBeWritten) else { throw error }
            let refusal: ClientError = .refused(
                .invalidUpdateVersion, subject: "the change", message: ApiError(error).message)
            for change in open where results[change.number].isEmpty {
                results[change.number] = [
                    Delivery.Entry(record: Self.empty, partition: -1, timestamp: -1, byteCount: 0)
                ]
            }
            for change in open {
                for index in results[change.number].indices
                where !results[change.number][index].outcome.mayBeWritten {
                    results[change.number][index].outcome = .refused(refusal)
                }
            }
        }
        return Array(results.joined())
    }

    private static var empty: ProducedRecord { ProducedRecord(key: nil, value: nil, headers: []) }

    private mutating func send(_ open: inout [RowChange]) throws {
        var limit: Int = open.count
        var lastProgress: Instant = .now()
        repeat {
            let chosen: [RowChange] = Array(open.prefix(limit))
            do { try attempt(chosen) } catch let error as ApiError
                where error.status == 413 && columns != nil && chosen.count > 1
            {
                // A writer of a few columns cannot know how large the stored rows are.
                limit = chosen.count / 2
                continue
            }
            let outdated: [RowChange] = chosen.filter {
                results[$0.number].contains(where: \.outcome.isOutdated)
            }
            open = outdated + open.dropFirst(chosen.count)
            if !open.isEmpty,
                let failure = chosen.lazy.flatMap({ [results] in results[$0.number] }).first(
                    where: {
                        $0.outcome.error != nil && !$0.outcome.isOutdated
                    })?.outcome.error
            {
                // Further records would overtake the failed ones, which the caller may send again.
                throw failure
            }
            if outdated.count < chosen.count { lastProgress = .now() }
            if !outdated.isEmpty { try pause(since: lastProgress) }
        } while !open.isEmpty
    }

    /// Waits for a random time, so that writers of the same row take turns.
    private func pause(since lastProgress: Instant) throws {
        let waitedMs: Int64 = Instant.now().milliseconds(since: lastProgress)
        guard waitedMs < Self.patienceMs else {
            throw ApiError(
                409,
                "other writers keep changing these rows, or have changed one in or behind an open transaction",
                advice: "Try again. `strom txn list` shows the open transactions.")
        }
        try call.proceed()
        Thread.sleep(milliseconds: Int.random(in: 0...min(100, 2 + Int(waitedMs) / 8)))
    }

    private mutating func attempt(_ chosen: [RowChange]) throws {
        let heldBytes: Int = call.heldBytes
        defer { try? call.hold(heldBytes - call.heldBytes) }
        let table: any WritableTable = try ValueSubject.completedTable(for: call)
        let writer: TableWriter = try TableWriter(
            of: table, setting: columns, readCell: FileColumn.value(ofText:in:))
        let ends: [Offset] = try chosen.contains(where: writer.readsRow) ? table.stableEnds() : []
        let records: [[ProducedRecord]] = try writer.records(for: chosen, currentBelow: ends)
        warning = writer.warning ?? warning
        let leaders: TopicLeaders = try TopicLeaders(forWritingTo: table.name, by: call.client)
        let delivery: Delivery = Delivery(to: leaders, call)
        for (change, own) in zip(chosen, records) {
            for record in own {
                // A partition that a rescaling has just added is checked from its start.
                let end: Offset = ends.dropFirst(Int(record.partition ?? 0)).first ?? .zero
                try delivery.add(record, readAt: writer.readsRow(for: change) ? end : nil)
            }
        }
        try transaction?.send(delivery, to: leaders) ?? delivery.send()
        transaction = delivery.transaction
        var entries: ArraySlice<Delivery.Entry> = delivery.entries[...]
        for (change, own) in zip(chosen, records) {
            results[change.number] = own.map { _ in
                var entry: Delivery.Entry = entries.removeFirst()
                entry.record = Self.empty
                return entry
            }
        }
    }
}

extension Delivery.Outcome {
    fileprivate var isOutdated: Bool { error?.answeredCode == .invalidUpdateVersion }
    fileprivate var mayBeWritten: Bool { if case .refused = self { false } else { true } }
}
