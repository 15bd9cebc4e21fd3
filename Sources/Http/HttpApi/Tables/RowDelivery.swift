import ClusterBroker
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
    /// The outcomes of the records in the last attempt of each change.
    private var results: [Delivery.Entry] = []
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
    }

    /// Returns the outcome of each record; it throws only if nothing was written.
    mutating func send() throws -> [Delivery.Entry] {
        var open: [RowChange] = changes
        do { try send(&open) } catch {
            guard results.contains(where: \.outcome.mayBeWritten) else { throw error }
            let refusal: ClientError = .refused(
                .invalidUpdateVersion, subject: "the change", message: ApiError(error).message)
            let lastTried: Int = results[results.count - 1].record.origin
            results += open.filter { $0.number > lastTried }.map {
                let none: RecordList.Item = .init(
                    origin: $0.number, partition: nil, key: nil, value: nil)
                return Delivery.Entry(record: none, partition: -1, timestamp: -1)
            }
            let numbers: Set<Int> = Set(open.map(\.number))
            for index in results.indices
            where numbers.contains(results[index].record.origin)
                && !results[index].outcome.mayBeWritten
            {
                results[index].outcome = .refused(refusal)
            }
        }
        return results
    }

    private mutating func send(_ open: inout [RowChange]) throws {
        var limit: Int = open.count
        var lastProgress: Instant = .now()
        repeat {
            let chosen: [RowChange] = Array(open.prefix(limit))
            let entries: [Delivery.Entry]
            do { entries = try attempt(chosen) } catch let error as ApiError
                where error.status == 413 && columns != nil && chosen.count > 1
            {
                // A writer of a few columns cannot know how large the stored rows are.
                limit = chosen.count / 2
                continue
            }
            note(entries)
            let failed: [Delivery.Entry] = entries.filter { $0.outcome.offset == nil }
            let numbers: Set<Int> = Set(failed.filter(\.outcome.isOutdated).map(\.record.origin))
            let outdated: [RowChange] = numbers.sorted().map { changes[$0] }
            open = outdated + open.dropFirst(chosen.count)
            if !open.isEmpty,
                let failure = failed.first(where: { !$0.outcome.isOutdated })?.outcome.error
            {
                // Further records would overtake the failed ones, which the caller may send again.
                throw failure
            }
            if outdated.count < chosen.count { lastProgress = .now() }
            if !outdated.isEmpty { try pause(since: lastProgress) }
        } while !open.isEmpty
    }

    /// Puts the outcomes of an attempt in the place of those that its changes had.
    private mutating func note(_ entries: [Delivery.Entry]) {
        guard !results.isEmpty else { return results = entries }
        let repeated: Set<Int> = Set(entries.map(\.record.origin))
        results = (results.filter { !repeated.contains($0.record.origin) } + entries).sorted {
            $0.record.origin < $1.record.origin
        }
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

    private mutating func attempt(_ chosen: [RowChange]) throws -> [Delivery.Entry] {
        let heldBytes: Int = call.heldBytes
        defer { try? call.hold(heldBytes - call.heldBytes) }
        let table: any WritableTable = try ValueSubject.completedTable(for: call)
        let writer: TableWriter = try TableWriter(
            of: table, setting: columns, readCell: DeclaredColumn.value(ofText:in:))
        let ends: [Offset] = try chosen.contains(where: writer.readsRow) ? table.stableEnds() : []
        let records: RecordList = try writer.records(
            for: chosen, in: call.request.body, currentBelow: ends)
        try RowCalls.checkFilter(of: call, records)
        warning = writer.warning ?? warning
        let leaders: TopicLeaders = try TopicLeaders(forWritingTo: table.name, by: call.client)
        let delivery: Delivery = Delivery(to: leaders, call)
        try delivery.take(records) { [changes] record in
            guard writer.readsRow(for: changes[record.origin]) else { return nil }
            // A partition that a rescaling has just added is checked from its start.
            return ends.dropFirst(Int(record.partition ?? 0)).first ?? .zero
        }
        try transaction?.send(delivery, to: leaders) ?? delivery.send()
        transaction = delivery.transaction
        return delivery.entries
    }
}

extension Delivery.Outcome {
    fileprivate var isOutdated: Bool { error?.answeredCode == .invalidUpdateVersion }
    var mayBeWritten: Bool { if case .refused = self { false } else { true } }
}
