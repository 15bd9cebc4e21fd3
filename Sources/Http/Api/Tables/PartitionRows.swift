import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import LakeColumns
import LakeService
import Parquet
import RecordText
import RowPages

/// One page of a partition's rows: from its log, from its changes, or from the files of its lake table.
///
/// The broker keeps nothing between pages. Each answer says at which offset the next one begins.
///
/// So any broker can serve the next page, but the caller must bring what shows that its offset still means the same:
/// the topic's id, and the log's version. If the topic was created again, or has lost records that the caller has
/// read, the answer is 410 instead of other rows at the same offsets.
final class PartitionRows {
    private let table: OpenTable
    private let call: ApiCall
    private let leaders: TopicLeaders
    private let partition: Int32
    private let from: Offset?
    private let end: Offset
    private let maxWaitMs: Int32
    private var next: Offset = .zero

    /// The records of a fetch of this size mostly fit into one page, whose columns the allocator can reuse for the next.
    private static let fetchBytes: Int = 512 << 10
    /// A short range is fetched with this estimate for each offset.
    private static let recordBytes: Int = 256

    init(_ table: OpenTable) throws {
        let call: ApiCall = table.call
        guard let partition = Int32(call.parameters[1]) else {
            throw ApiError(400, "the partition must be a number")
        }
        self.table = table
        self.call = call
        self.partition = partition
        from = try call.query.integer("from", in: 0...Int64.max).map { Offset(rawValue: $0) }
        end = Offset(
            rawValue: try call.query.integer("to", in: (from?.rawValue ?? 0)...Int64.max) ?? .max)
        maxWaitMs = Int32(try call.query.integer("maxWaitMs", in: 0...10_000) ?? 0)
        leaders = try TopicLeaders(of: table.topic.name, by: call.client)
        try leaders.check(partition)
    }

    private var name: String { "partition \(partition) of \(table.topic.name)" }

    func answer() throws -> HttpAnswer {
        let version: LogVersion = try checkedVersion()
        let snapshot: Int64? = try call.query.integer("snapshotOffset", in: 0...Int64.max)
        var answer: HttpAnswer =
            try call.query.flag("changes") || snapshot != nil ? changes(after: snapshot) : records()
        // The reads name the topic, which may have been deleted and created again meanwhile.
        try table.require(id: call.client.topic(table.topic.name).topicId)
        answer.headers += [
            ("Strom-Next-Offset", "\(next.rawValue)"),
            ("Strom-Leader", "\(leaders.leaders[Int(partition)])"),
            ("Strom-Log-Version", "\(version.epoch.rawValue).\(version.lossCount)"),
        ]
        return answer
    }

    /// Returns the partition's version, unless it has lost records that the caller has read under an earlier one.
    private func checkedVersion() throws -> LogVersion {
        let current: LogVersion = leaders.versions[Int(partition)]
        guard let text = call.query.text("logVersion"), let from else { return current }
        let numbers: [Int32] = text.split(separator: ".").compactMap { Int32($0) }
        guard numbers.count == 2 else {
            throw ApiError(
                400, "logVersion is not valid", advice: "Send it as Strom-Log-Version gave it.")
        }
        let known: LogVersion = LogVersion(
            epoch: LeaderEpoch(rawValue: numbers[0]), lossCount: numbers[1])
        // This broker's metadata may be older than that of the last one.
        guard known.epoch <= current.epoch else { return known }
        // A change of leaders alone keeps all committed records, so only a loss needs a request.
        guard known.lossCount != current.lossCount else { return current }
        let shared: Offset = try call.client.restart(
            from: from, of: known, in: PartitionName(table.topic.name, partition))
        guard shared < from else { return current }
        throw ApiError(
            410, "\(name) has lost its records from offset \(shared) on, of which some were read",
            advice: "Read it again from there.")
    }

    /// Fetches records; a wait holds a thread, so the call returns at once if too many others wait.
    private func fetch(from start: Offset, maxBytes: Int) throws -> FetchedRecords {
        let waits: Bool = maxWaitMs > 0 && start < end && call.workers.beginPoll()
        defer { if waits { call.workers.endPoll() } }
        return try table.fetch(
            partition, from: start, maxBytes: maxBytes, waitingMs: waits ? maxWaitMs : 0)
    }

    private func gone(_ what: String) -> ApiError {
        ApiError(
            410, "\(name) \(what)",
            advice: "The table's description has the offsets at which a reader can begin.")
    }

    // MARK: Records

    /// Tries the log first, and the lake only if that fails, because retention can move the log's start at any time.
    private func records() throws -> HttpAnswer {
        let start: Offset =
            try from ?? table.start(of: partition, log: leaders.stableRanges(of: [partition])[0])
        let range: Range<Offset> = start..<max(start, end)
        do {
            let count: Int = Int(
                min(
                    range.upperBound.rawValue - start.rawValue,
                    Int64(Self.fetchBytes / Self.recordBytes)))
            return try rows(
                of: fetch(from: start, maxBytes: max(1, count * Self.recordBytes)), in: range)
        } catch ClientError.refused(.offsetOutOfRange, _, _) {
            let log: Range<Offset> = try leaders.stableRanges(of: [partition])[0]
            guard start < log.lowerBound else { throw gone("ends before offset \(start)") }
            return try storedRows(
                in: start.rawValue..<min(range.upperBound, log.lowerBound).rawValue,
                before: log.lowerBound)
        }
    }

    private func rows(of fetched: borrowing FetchedRecords, in range: Range<Offset>) throws
        -> HttpAnswer
    {
        try table.loadColumns()
        return try RowSelection.answer(of: table, extra: ["__change"]) {
            next = try table.add(fetched, in: range, of: partition, to: $0)
        }
    }

    /// Reads what only the lake table still has.
    private func storedRows(in range: Range<Int64>, before logStart: Offset) throws -> HttpAnswer {
        let lost: ApiError = gone(
            "no longer has offset \(range.lowerBound); its log begins at \(logStart)")
        guard !table.isKeyed, let snapshot = try table.snapshot(),
            let stored = try snapshot.offsets(of: partition), stored ~= range.lowerBound
        else { throw lost }
        try table.loadColumns(likeSnapshot: true)
        // Files may have been written under other settings, with other names for masked fields.
        guard table.masks.isEmpty else {
            throw ApiError(
                403,
                "strom.api.masked.fields applies to \(name), so it is read only from its log, which begins at \(logStart)"
            )
        }
        try table.memory.need(RowGroup.fullByteCount, for: .fetched)
        return try RowSelection.answer(of: table, extra: ["__change"]) { page in
            var rows: RowGroup = RowGroup(fields: table.columns.fields)
            let found = try snapshot.read(
                range.clamped(to: stored), of: partition, maxBytes: RowPage.usualBytes, into: &rows)
            call.charge(read: rows.byteCount)
            if snapshot.hasLostOffsets, Set(found.offsets).count < found.next - range.lowerBound {
                throw gone(
                    "may lack records before offset \(found.next), because some were deleted before its table had them"
                )
            }
            try snapshot.fillDefaults(of: &rows, as: table.columns, table.supplier)
            try page.add(stored: rows)
            next = Offset(rawValue: found.next)
        }
    }

    // MARK: Changes

    private func changes(after snapshot: Int64?) throws -> HttpAnswer {
        guard TopicSettings.keepsChanges(table.overrides) else {
            throw ApiError(
                409, "topic \(table.topic.name) keeps no old rows",
                advice: "Give it the setting strom.changes=true.")
        }
        var request: LookUpKeysRequest = LookUpKeysRequest()
        request.topic = table.topic.name
        request.partitions = [partition]
        request.timeoutMs = 3000
        request.changesFrom = from?.rawValue ?? -1
        request.changesTo = end.rawValue
        request.snapshotOffset = snapshot ?? -1
        var response: LookUpKeysResponse = try ask(request)
        if let from, response.nextChange == from.rawValue, try hasRecords(at: from) {
            response = try ask(request)
        }
        try table.memory.need(response.memoryByteCount, for: .record)
        try table.loadColumns()
        return try RowSelection.answer(
            of: table, extra: ["__change", "__change_offset", "__change_timestamp"]
        ) { page in
            next = Offset(rawValue: response.nextChange)
            let hits: [LookUpKeysResponse.Hits] = response.hits
            // An old row precedes the record that replaces it. A page never ends between them, since the next one can
            // only begin at an offset.
            for index in hits.indices where !hits[index].isReplaced {
                guard !page.isFull else { return next = Offset(rawValue: hits[index].offset) }
                try add(
                    hits[index],
                    replacing: index > 0 && hits[index - 1].isReplaced ? hits[index - 1] : nil,
                    to: page)
            }
        }
    }

    /// Waits for records as a consumer does.
    private func hasRecords(at offset: Offset) throws -> Bool {
        do { return try !fetch(from: offset, maxBytes: 1).isEmpty } catch ClientError.refused(
            .offsetOutOfRange, _, _)
        {
            throw gone("ends before offset \(offset)")
        }
    }

    private func ask(_ request: LookUpKeysRequest) throws -> LookUpKeysResponse {
        let response: LookUpKeysResponse = try call.client.withLeader(
            of: partition, topic: request.topic
        ) { broker, _ throws(ClientError) in
            let response: LookUpKeysResponse = try broker.ask(request)
            if response.errorCode == ErrorCode.notLeaderOrFollower.rawValue {
                try call.client.check(response.errorCode, name, nil)
            }
            return response
        }
        let reason: String = "topic \(request.topic): \(response.errorMessage ?? "")"
        switch ErrorCode(rawValue: response.errorCode) {
        case .none: return response
        case .offsetOutOfRange:
            throw ApiError(
                410, reason,
                advice:
                    "Begin again with a new snapshot. A higher min.compaction.lag.ms gives readers more time."
            )
        case .invalidConfig: throw ApiError(409, reason)
        case let code:
            throw ClientError.refused(code, subject: name, message: response.errorMessage)
        }
    }

    private func add(
        _ new: LookUpKeysResponse.Hits, replacing old: LookUpKeysResponse.Hits?, to page: RowPage
    ) throws {
        try new.show(key: new.key ?? [], in: partition) { record, cause in
            let deletes: Bool = try page.deletes(record, at: cause)
            var change: RowPage.Change = .insert
            try old?.show(key: new.key ?? [], in: partition) { before, place in
                guard try !page.deletes(before, at: place) else { return }
                try page.add(
                    before, at: place, as: deletes ? .delete : .updateBefore, causedBy: cause)
                change = .updateAfter
            }
            if !deletes { try page.add(record, at: cause, as: change, causedBy: cause) }
        }
    }
}

extension OpenTable {
    /// The first offset that a reader of a partition with this log can get.
    func start(of partition: Int32, log: Range<Offset>) throws -> Offset {
        guard log.lowerBound > .zero, !isKeyed, masks.isEmpty,
            let stored = try snapshot()?.offsets(of: partition)
        else { return log.lowerBound }
        return min(log.lowerBound, Offset(rawValue: stored.lowerBound))
    }
}

extension LookUpKeysResponse {
    /// About what it takes in memory, with the frame that it was read from.
    var memoryByteCount: Int {
        let listed: Int = keys.reduce(0) { $0 + 64 + 2 * $1.key.count }
        return hits.reduce(listed) { $0 + 256 + 2 * ($1.body.count + ($1.key?.count ?? 0)) }
    }
}

extension LookUpKeysResponse.Hits {
    /// Shows its record; an index does not keep leader epochs.
    func show(
        key: [UInt8], in partition: Int32, _ look: (borrowing Record, RowPlace) throws -> Void
    ) throws {
        let place: RowPlace = RowPlace(
            partition: partition, leaderEpoch: -1, offset: offset, timestamp: timestamp)
        guard try Record.show(key: key, body: body, to: { try look($0, place) }) else {
            throw ApiError(
                500, "the index has a damaged entry for offset \(offset) of partition \(partition)")
        }
    }
}
