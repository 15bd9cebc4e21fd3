import ClusterBroker
import ClusterMetadata
import Configuration
import Fields
import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyedService
import KeyedTables
import LakeColumns
import LakeService
import Parquet
import RecordScanning
import RecordText
import RowPages
import SchemaFormats
import Syscalls

/// One page of a partition's rows: from its log, from its changes, or from the files of its lake table.
///
/// The broker keeps only caches between pages. Each answer says at which offset the next one begins.
///
/// So any broker can serve the next page, but the caller must bring what shows that its offset still means the same:
/// the topic's id, and the log's version. If the topic was created again, or has lost records that the caller has
/// read, the answer is 410 instead of other rows at the same offsets.
final class PartitionRows {
    let table: OpenTable
    private let call: ApiCall
    let leaders: TopicLeaders
    let partition: Int32
    let from: Offset?
    let end: Offset
    /// It is 0 once the call has waited.
    private var maxWaitMs: Int32
    /// The answer to the fetch that has waited, and where that began.
    private var awaited: FetchedRecords?
    private var awaitedStart: Offset?
    private let snapshot: Offset?
    private let wantsChanges: Bool
    /// Whether the caller would rather go on than get 410 for offsets that are gone.
    private let skipsLostOffsets: Bool
    /// Where the records that the caller has read cease to be those of the log, if it has lost some.
    private var divergence: Offset?
    /// The end of the log, if a fetch has told it.
    private var logEnd: Offset?
    /// Nil unless the topic is keyed.
    private var origin: ReadOrigin?
    var next: Offset = .zero

    /// The records of a fetch of this size mostly fit into one page, whose columns the allocator can reuse for the next.
    static let fetchBytes: Int = 512 << 10
    /// A short range is fetched with this estimate for each offset.
    static let recordBytes: Int = 256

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
        snapshot = try call.query.integer("snapshotOffset", in: 0...Int64.max).map {
            Offset(rawValue: $0)
        }
        wantsChanges = try call.query.flag("changes")
        skipsLostOffsets =
            try call.query.choice("lostOffsets", of: ["fail", "skip"]) { $0 } == "skip"
        let carried: Substring? = call.query.text("logVersion")?.split(separator: ".", maxSplits: 2)
            .dropFirst(2).first
        origin = try (call.query.text("origin")?[...] ?? carried).map { try ReadOrigin($0) }
        leaders = try TopicLeaders(of: table.topic.name, by: call.client)
        try leaders.check(partition)
        try table.requirePartitions(count: leaders.partitions.count)
    }

    var name: String { "partition \(partition) of \(table.topic.name)" }

    func answer() throws -> HttpAnswer {
        var version: LogVersion = leaders.versions[Int(partition)]
        var answer: HttpAnswer
        do {
            version = try checkedVersion()
            answer = try page()
        } catch let lost as ApiError where lost.status == 410 && skipsLostOffsets {
            answer = try emptyPage(after: lost)
        }
        let last: Offset = try logEnd ?? leaders.stableRanges(of: [partition])[0].upperBound
        let isInSnapshot: Bool = snapshot.map { from ?? .zero < $0 } ?? false
        if isInSnapshot, next > from ?? .zero, let warning = table.warningOfKeys(recounts: false) {
            answer.headers.append(("Strom-Warning", warning))
        }
        let carried: String = table.hasOrigins ? origin.map { ".\($0.text)" } ?? "" : ""
        // The reads name the topic, which may have been deleted and created again meanwhile.
        try table.require(id: call.client.topic(table.topic.name).topicId)
        answer.headers += [
            ("Strom-Next-Offset", "\(next.rawValue)"),
            ("Strom-End-Offset", "\(max(last, next).rawValue)"),
            ("Strom-Leader", "\(leaders.leaders[Int(partition)])"),
            ("Strom-Log-Version", "\(version.epoch.rawValue).\(version.lossCount)\(carried)"),
        ]
        return answer
    }

    var keepsChanges: Bool { table.configuration.definition.keepsChanges }

    private var readsChanges: Bool { keepsChanges && (wantsChanges || snapshot != nil) }

    private func page() throws -> HttpAnswer {
        guard keepsChanges || !wantsChanges, table.isKeyed || snapshot == nil else {
            throw ApiError(
                409, "topic \(table.topic.name) keeps no old rows",
                advice: "Give it the settings cleanup.policy=compact and strom.changes=true.")
        }
        if let snapshot, let page = try currentRows(at: snapshot) { return page }
        return try readsChanges ? changes() : records()
    }

    /// Leads the caller to the nearest offset that can be read; a snapshot with holes is of no use, so that still fails.
    private func emptyPage(after lost: ApiError) throws -> HttpAnswer {
        guard let from, from >= snapshot ?? .zero else { throw lost }
        let log: Range<Offset> = try leaders.stableRanges(of: [partition])[0]
        next = min(divergence ?? from, log.upperBound)
        if next < log.lowerBound {
            let start: Offset = try table.start(of: partition, log: log)
            next = next < start ? start : log.lowerBound
        }
        if readsChanges { next = max(next, Offset(rawValue: try facts().compactedOffset)) }
        guard next != from else { throw lost }
        next = min(next, end)
        table.warning = "\(lost.message), so the reader goes on at offset \(next)"
        try table.loadColumns()
        var page: HttpAnswer = try answer { _ in }
        page.headers.append(("Strom-Missed-Offsets", "\(max(0, next.rawValue - from.rawValue))"))
        return page
    }

    /// Answers with the rows that `fill` adds.
    func answer(_ fill: (RowPage) throws -> Void) throws -> HttpAnswer {
        let causes: [String] =
            wantsChanges || snapshot != nil ? ["__change_offset", "__change_timestamp"] : []
        return try RowSelection.answer(of: table, extra: ["__change"] + causes, fill)
    }

    /// What the partition's leader knows of its compaction.
    func facts() throws -> DescribeTableResponse.Partitions {
        var request: DescribeTableRequest = DescribeTableRequest()
        request.topic = table.topic.name
        return try call.client.withLeader(of: partition, topic: request.topic) {
            broker, _ throws(ClientError) in
            let response: DescribeTableResponse = try broker.ask(request)
            try call.client.check(response.errorCode, name, nil)
            guard let own = response.partitions.first(where: { $0.index == partition }) else {
                throw .refused(.notLeaderOrFollower, subject: name, message: nil)
            }
            return own
        }
    }

    /// Returns the partition's version, unless it has lost records that the caller has read under an earlier one.
    private func checkedVersion() throws -> LogVersion {
        let current: LogVersion = leaders.versions[Int(partition)]
        guard let text = call.query.text("logVersion"), let from else { return current }
        let numbers: [Int32] = text.split(separator: ".").prefix(2).compactMap { Int32($0) }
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
        divergence = shared
        throw ApiError(
            410, "\(name) has lost its records from offset \(shared) on, of which some were read",
            advice: "Read it again from there.")
    }

    /// Fetches records; if there are none yet, it throws a ``LongPoll`` that answers the call when it is over.
    private func fetch(from start: Offset, maxBytes: Int, reusing spare: SpareFrame? = nil) throws
        -> FetchedRecords
    {
        let fetched: FetchedRecords
        if awaitedStart == start, let known = awaited.take() {
            fetched = known
        } else {
            fetched = try table.fetch(partition, from: start, maxBytes: maxBytes, reusing: spare)
        }
        logEnd = fetched.isEmpty ? start : fetched.end
        guard fetched.isEmpty, maxWaitMs > 0, start < end, call.beginPoll() else { return fetched }
        let waitMs: Int32 = exchange(&maxWaitMs, with: 0)
        let posted: PostedRequest<FetchRequest> = try call.client.postFetch(
            topic: table.topic.name, partition: partition, from: start, maxWaitMs: waitMs,
            maxBytes: Int32(maxBytes), isolation: .readCommitted)
        throw LongPoll(
            descriptor: posted.descriptor,
            deadline: Instant.now().advanced(byMilliseconds: Int64(waitMs) + 1000)
        ) { [self] in
            // After an error the fetch is repeated without a wait, which tells what is wrong.
            awaited = try? table.admitting { try call.client.finish(posted, admits: $0) }
            (awaitedStart, logEnd) = (start, nil)
            return try answer()
        }
    }

    func gone(_ what: String) -> ApiError { table.gone(partition, what) }

    // MARK: Records

    /// Tries the log first, and the lake only if that fails, because retention can move the log's start at any time.
    private func records() throws -> HttpAnswer {
        let start: Offset =
            try from ?? table.start(of: partition, log: leaders.stableRanges(of: [partition])[0])
        let range: Range<Offset> = start..<max(start, end)
        if origin == nil, snapshot == nil, table.hasOrigins {
            let log: Range<Offset> = try leaders.stableRanges(of: [partition])[0]
            // Only a reader who has seen nothing yet can begin with the rows of the upsert table.
            let last: Offset = min(end, log.upperBound)
            origin = ReadOrigin(
                compactedEnd: Offset(rawValue: try facts().compactedOffset),
                log: (start == .zero ? min(log.lowerBound, last) : .zero)..<last)
        }
        do {
            let count: Int = Int(
                min(
                    range.upperBound.rawValue - start.rawValue,
                    Int64(Self.fetchBytes / Self.recordBytes)))
            let spare: SpareFrame =
                table.keyed.plans.take(of: table.topic.id) { _ in true } ?? SpareFrame()
            let fetched: FetchedRecords = try fetch(
                from: start, maxBytes: max(1, count * Self.recordBytes), reusing: spare)
            let page: HttpAnswer = try rows(of: fetched, in: range)
            spare.keep(fetched)
            table.keyed.plans.keep(spare, of: table.topic.id, byteCount: spare.byteCount)
            return page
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
        if !fetched.isEmpty { try checkDeletes(before: fetched, from: range.lowerBound) }
        return try answer { next = try table.add(fetched, in: range, of: partition, to: $0) }
    }

    /// Refuses to go on if compaction has purged a tombstone that the reader needs for a row that it has.
    private func checkDeletes(before fetched: borrowing FetchedRecords, from start: Offset) throws {
        let configuration: TopicConfiguration = table.configuration
        guard let known = snapshot ?? origin?.compactedEnd, table.isKeyed, start > .zero,
            configuration.isCompacted
        else { return }
        let own: DescribeTableResponse.Partitions = try facts()
        let seen: Int64 = max(start, known).rawValue
        var hasMissed: Bool = own.purgedOffset > seen
        // The tier keeps no record of its purges, so the age of the next record decides.
        if own.cleanedInTier > seen {
            try fetched.read(start..<Offset(rawValue: .max), reserving: table.memory) { place, _ in
                hasMissed =
                    hasMissed
                    || call.broker.wallTime.rawValue - place.timestamp
                        > configuration.deleteRetentionMs
                return false
            }
        }
        guard hasMissed else { return }
        guard !skipsLostOffsets else {
            return table.warning =
                "compaction may have purged deletes of \(name) that the reader needs"
        }
        throw ApiError(
            410,
            "compaction may have purged deletes of \(name) that a reader at offset \(start) needs",
            advice:
                "Read the topic again from its start. A higher delete.retention.ms gives readers more time."
        )
    }

    /// Reads what only the lake table still has.
    private func storedRows(in range: Range<Int64>, before logStart: Offset) throws -> HttpAnswer {
        let lost: ApiError = table.gone(
            partition, lacks: Offset(rawValue: range.lowerBound), logStart: logStart)
        guard !table.isKeyed else {
            // A reader who has had records of the log would miss the deletes that the table has applied since.
            guard let log = origin?.log, range.lowerBound < log.lowerBound.rawValue,
                let stored = try table.upsertTable(
                    of: partition, below: log.lowerBound, before: log.upperBound)
            else { throw lost }
            return try rows(of: stored, in: range.clamped(to: 0..<log.lowerBound.rawValue))
        }
        guard let stored = try table.snapshot(), let offsets = try stored.offsets(of: partition),
            offsets ~= range.lowerBound
        else { throw lost }
        // Files may have been written under other settings, with other names for masked fields.
        guard table.masks.isEmpty else {
            throw ApiError(
                403,
                "strom.api.masked.fields applies to \(name), so it is read only from its log, which begins at \(logStart)"
            )
        }
        return try rows(of: stored, in: range.clamped(to: offsets))
    }

    /// Answers with the first rows of a range of the lake table.
    func rows(
        of stored: TableSnapshot, in range: Range<Int64>,
        only isWanted: (Int64) -> Bool = { _ in true }
    )
        throws -> HttpAnswer
    {
        try table.loadColumns(likeSnapshot: true)
        return try answer { page in
            try table.addStored(to: page, from: stored) { rows in
                let found = try stored.read(
                    range, of: partition, maxBytes: RowPage.usualBytes, only: isWanted, into: &rows)
                if stored.hasLostOffsets, Set(found.offsets).count < found.next - range.lowerBound {
                    throw gone(
                        "may lack records before offset \(found.next), because some were deleted before its table had them"
                    )
                }
                next = Offset(rawValue: found.next)
            }
        }
    }

    // MARK: Changes

    private func changes() throws -> HttpAnswer {
        var request: LookUpKeysRequest = LookUpKeysRequest()
        request.topic = table.topic.name
        request.partitions = [partition]
        request.timeoutMs = 3000
        request.changesFrom = from?.rawValue ?? -1
        request.changesTo = end.rawValue
        request.snapshotOffset = snapshot?.rawValue ?? -1
        var response: LookUpKeysResponse = try ask(request)
        if let from, response.nextChange == from.rawValue, try hasRecords(at: from) {
            response = try ask(request)
        }
        try table.memory.need(response.memoryByteCount, for: .record)
        try table.loadColumns()
        try noteKeys(of: response.hits)
        return try answer { page in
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

    /// Notes the keys of a snapshot, because this broker's indexer may not have read them since its start.
    private func noteKeys(of hits: [LookUpKeysResponse.Hits]) throws {
        guard from ?? .zero < snapshot ?? .zero else { return }
        var notes: KeyNotes = table.newNotes(partition)
        let keys: TopicKeys = TopicKeys(table.supplier(of: .key))
        for hit in hits {
            guard let key = hit.key else { continue }
            _ = try keys.identity(of: key)
            unsafe notes.add(key.span.bytes, keys.form == .bytes ? nil : keys.form, at: hit.offset)
        }
        table.keyed.watch.take(notes, of: table.topic.id)
    }

    /// Waits for records as a consumer does.
    private func hasRecords(at offset: Offset) throws -> Bool {
        do { return try !fetch(from: offset, maxBytes: 1).isEmpty } catch ClientError.refused(
            .offsetOutOfRange, _, _)
        {
            throw gone("ends before offset \(offset)")
        }
    }

    func ask(_ request: LookUpKeysRequest) throws -> LookUpKeysResponse {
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
        case .none:
            try table.requirePartitions(count: Int(response.partitionCount))
            return response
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
        try new.show(key: new.key, in: partition) { record, cause in
            let deletes: Bool = try page.deletes(record, at: cause)
            var change: RowPage.Change = .insert
            try old?.show(key: old?.key ?? new.key, in: partition) { before, place in
                guard try !page.deletes(before, at: place) else { return }
                try page.add(
                    before, at: place, as: deletes ? .delete : .updateBefore, causedBy: cause)
                change = .updateAfter
            }
            if !deletes { try page.add(record, at: cause, as: change, causedBy: cause) }
        }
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
        key: [UInt8]?, in partition: Int32, _ look: (borrowing Record, RowPlace) throws -> Void
    ) throws {
        let place: RowPlace = RowPlace(
            partition: partition, leaderEpoch: -1, offset: offset, timestamp: timestamp)
        guard try Record.show(key: key, body: body, to: { try look($0, place) }) else {
            throw ApiError(
                500, "the index has a damaged entry for offset \(offset) of partition \(partition)")
        }
    }
}
