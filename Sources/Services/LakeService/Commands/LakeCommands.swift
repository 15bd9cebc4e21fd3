import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import Iceberg
import KafkaMessages
import KafkaProtocol
import ServiceMessages
import ServiceToolkit
import Syscalls

/// Answers the requests of clients about one table, on any broker, and forwards what only the committer can do.
struct LakeCommands: Sendable {
    let lake: Lake
    let committers: Committers
    let dropped: DroppedTables

    /// A flush pauses so long after a transient error, which gives a failover time to advance.
    private static let pauseMs: Int64 = 100
    /// A flush that waits for defaults asks so seldom, because each flush interrupts the rewriting.
    private static let rewriteMs: Int64 = 250

    private var runner: ServiceRunner { lake.runner }

    /// Answers a request; any thread may call it.
    func answer(_ operation: LakeOperation, _ request: AskLakeRequest, _ done: @escaping Reply) {
        let time = runner.next(Int64(request.timeoutMs))
        let image = lake.broker.image
        let table = image.lakeTables.named(request.table)
        let topic = table.map { image.topics[$0.topicID] } ?? image.topics[request.table]
        let job: TableJob? = (table.map { image.topic(of: $0) } ?? topic).map {
            TableJob(.lake, of: $0)
        }
        // An operator must be able to look at a paused table, and to drop it.
        if operation != .status, operation != .drop,
            let pause = job.flatMap({ lake.broker.jobs.pause(of: $0, in: image) })
        {
            return done(AskLakeResponse(.permanent(pause)))
        }
        switch (operation, table) {
        case (.flush, _), (.settle, _):
            let late = LakeError(
                .requestTimedOut, "the commit waits for the store, or has much to write")
            // A transient error tells more, and may come one pause late.
            let reply = lake.broker.reply(
                withinMs: Int64(request.timeoutMs) + 2 * Self.pauseMs,
                orElse: AskLakeResponse(late), done)
            respond(reply) { try await flush(request, during: time) }
        case (.verify, let table?):
            respond(done, as: job) {
                try await Inspection(of: table, in: lake, until: time.upperBound).run()
            }
        case (.retiredKeys, _):
            respond(done, as: job) {
                try await runner.yield()
                return try await lake.jobs.withPermit { try retiredKeys(request) }
            }
        case (.drop, let table?): respond(done) { try await drop(table, during: time) }
        case (.delete, let table?):
            respond(done, as: job) { try await delete(from: table, request) }
        case (.hide, _), (.matches, _):
            guard let named = image.topics[request.table] else {
                return done(AskLakeResponse(.noTable(request.table)))
            }
            respond(done, as: job) {
                try await operation == .hide
                    ? hide(request, in: named, during: time)
                    : MatchListing.answer(request, about: named, in: lake)
            }
        case (.status, _) where table != nil || topic?.definition.lake != nil:
            runner.startHere { try await status(of: table, topic, request, done) }
        default: done(AskLakeResponse(.noTable(request.table)))
        }
    }

    /// Starts a command on the calling thread, and answers with its response or its error.
    private func respond(
        _ done: @escaping Reply, as job: TableJob? = nil,
        _ command: @escaping @Sendable () async throws -> AskLakeResponse
    ) {
        runner.startHere(as: job) {
            do {
                done(try await command())
            } catch let error as LakeError {
                done(AskLakeResponse(error))
            }
        }
    }

    /// A topic without an upsert table has none.
    private func retiredKeys(_ request: AskLakeRequest) throws -> AskLakeResponse {
        let image: MetadataImage = lake.broker.image
        guard let asked = request.partitions.first, let topic = image.topics[request.table],
            asked.nextOffset < asked.endOffset, let table = image.lakeTables[topic: topic.id],
            table.state != .dropped, table.pointer.version > 0, table.pointer.shape.isUpsert
        else { return AskLakeResponse([], nextOffset: request.partitions.first?.endOffset ?? 0) }
        var keys: [LakeOnlyKey] = []
        do {
            let next: Int64 = try TableSnapshot(of: table, in: lake).readKeys(
                asked.nextOffset..<asked.endOffset, of: asked.index,
                maxBytes: min(lake.rowBytes, 8 << 20)
            ) { keys.append($0) }
            return AskLakeResponse(keys, nextOffset: next)
        } catch let error as TableError {
            throw LakeError(error)
        }
    }

    // MARK: Flush

    private func flush(_ request: AskLakeRequest, during time: Range<Instant>) async throws
        -> AskLakeResponse
    {
        while true {
            let topic = try flushedTopic(of: request)
            let response = try await askCommitter(of: topic, request, until: time.upperBound)
            if response.fault == nil, !request.isForwarded,
                let reason = Self.lack(in: response, for: request)
            {
                let next: Instant = runner.next(Self.rewriteMs).upperBound
                guard next < time.upperBound else { throw LakeError(.requestTimedOut, reason) }
                try await runner.sleep(until: next)
                continue
            }
            guard let fault = response.fault else {
                try await awaitVersion(response.tables.first?.version ?? 0, of: topic, during: time)
                return response
            }
            guard fault.isRetriable, !request.isForwarded, lake.now < time.upperBound else {
                return response
            }
            try await runner.sleep(until: runner.next(Self.pauseMs).upperBound)
        }
    }

    /// What a flush must still wait for after its commit.
    private static func lack(in response: AskLakeResponse, for request: AskLakeRequest) -> String? {
        if response.lacksDefaults, request.awaitsDefaults {
            return "older rows are still getting the values of a new column"
        }
        let positions: [Int64] = response.tables.first?.nextOffsets ?? []
        return request.partitions.first {
            positions.dropFirst(max(0, Int($0.index))).first ?? 0 < $0.endOffset
        }.map {
            "partition \($0.index) has acknowledged writes that are behind an open transaction, or not merged yet"
        }
    }

    private func flushedTopic(of request: AskLakeRequest) throws(LakeError) -> TopicImage {
        let image = lake.broker.image
        guard let topic = image.topics[request.table], topic.definition.lake != nil else {
            // The broker that has forwarded the request may have a newer image.
            let reason = "there is no topic \(request.table) with strom.lake"
            throw request.isForwarded
                ? .transient(reason) : LakeError(.unknownTopicOrPartition, reason)
        }
        return topic
    }

    private func askCommitter(of topic: TopicImage, _ request: AskLakeRequest, until end: Instant)
        async throws -> AskLakeResponse
    {
        let leader = topic.partition(0)?.leader ?? -1
        let isLeader = leader == lake.broker.nodeID
        if isLeader, let committer = committers.committer(of: topic, in: lake) {
            if request.question == LakeOperation.settle.rawValue { committer.settle() }
            return try await committer.flush()
        }
        guard leader >= 0, !isLeader, !request.isForwarded else {
            return AskLakeResponse(.transient("partition 0 has no leader that is ready"))
        }
        return try await forward(request, to: leader, withinMs: end.milliseconds(since: lake.now))
    }

    /// Waits until this broker's image has the commit, so that the client can read its records here.
    private func awaitVersion(_ version: Int64, of topic: TopicImage, during time: Range<Instant>)
        async throws
    {
        let isThere = try await runner.wait(during: time) {
            lake.broker.image.lakeTables[topic: topic.id]?.pointer.version ?? 0 >= version
        }
        guard !isThere else { return }
        throw LakeError(.requestTimedOut, "this broker does not see the commit yet")
    }

    func forward(_ request: AskLakeRequest, to node: Int32, withinMs milliseconds: Int64)
        async throws -> AskLakeResponse
    {
        var request = request
        request.isForwarded = true
        request.timeoutMs = Int32(clamping: max(milliseconds, 0))
        return try await lake.ask([(node, request)])[0]
    }

    // MARK: Status

    /// Answers with the full status, or after half of the request's time with what the image and the committer know.
    private func status(
        of table: LakeTable?, _ topic: TopicImage?, _ request: AskLakeRequest,
        _ done: @escaping Reply
    ) async throws {
        let image = lake.broker.image
        guard
            let entry = table.map({ TableStatus($0, in: image) })
                ?? topic.map({ TableStatus(new: $0, in: image) })
        else { return done(AskLakeResponse(.noTable(request.table))) }
        let waitMs = Int64(request.timeoutMs) / 2
        var currentProblem: String?
        if let topic, entry.isFilled {
            if entry.committer < 0 {
                currentProblem = "partition 0 has no leader"
            } else if entry.committer == lake.broker.nodeID || request.isForwarded {
                currentProblem = committers.committer(of: topic, in: lake)?.currentProblem
            } else {
                let response = try await forward(
                    request, to: entry.committer, withinMs: waitMs * 3 / 4)
                guard let fault = response.fault else { return done(response) }
                currentProblem = fault.reason
            }
        }
        var partial = entry
        partial.lastError = currentProblem ?? "the lake's threads wait for the store, or are busy"
        let reply = lake.broker.reply(withinMs: waitMs, orElse: partial) { status in
            let response: AskLakeResponse = .init(tables: [status])
            done(response)
        }
        var full = try await entry.completed(
            of: table, topic, currentProblem: currentProblem, in: lake)
        full.mayBeShared = table.map { dropped.others.mayShare($0, in: lake) } ?? false
        reply(full)
    }

    // MARK: Drop

    /// Returns when readers no longer find the table; its files are deleted soon after.
    private func drop(_ table: LakeTable, during time: Range<Instant>) async throws
        -> AskLakeResponse
    {
        guard table.history == nil else {
            throw LakeError(
                .invalidRequest, "a history goes only with its table, \(table.baseName)")
        }
        // The caller's thread must not wait for the controller's disk.
        try await runner.yield()
        let response: AskLakeResponse = .init(tables: [TableStatus(table, in: lake.broker.image)])
        let verdict = try await runner.result { lake.broker.alterLake(.drop(table: table.id), $0) }
        if case .refused(let reason) = verdict { throw LakeError(.invalidRequest, reason) }
        let isGone = try await runner.wait(during: time) {
            lake.broker.image.lakeTables[table.id]?.state ?? .dropped == .dropped
        }
        dropped.hurry()
        guard isGone else {
            throw LakeError(.requestTimedOut, "no controller has confirmed the drop")
        }
        return response
    }
}

extension LakeError {
    static func noTable(_ name: String) -> LakeError {
        LakeError(.unknownTopicOrPartition, "there is no table \(name)")
    }
}
