import ClusterBroker
import ClusterMetadata
import Encoding
import KafkaClient
import KafkaProtocol
import RecordScanning
import RecordText
import Syscalls

/// Reads the records of a topic for one call, as a single page or as a stream of server-sent events.
///
/// Each page is a ``TopicScan`` with a budget of bytes and time, and ends with a cursor from which the next one
/// continues. A stream uses the cursor as its event id, so a browser that reconnects resumes where it was.
final class RecordPages {
    private let call: ApiCall
    private let query: RecordQuery
    private var cursor: ScanCursor?
    private var unavailable: [Int32] = []
    private var isAtEnd: Bool = false
    /// The pause between polls at the end of the topic; it grows with the partitions, which make a poll more costly.
    private var pollMs: Int = 200
    private var hasFailed: Bool = false

    private struct Page {
        let text: [UInt8]
        /// Whether the cursor or the unavailable partitions differ from those of the previous page.
        let hasChanged: Bool
    }

    /// The interval at which an idle stream sends a comment to keep its connection open.
    private static let heartbeatMs: Int64 = 5000

    private init(_ call: ApiCall) throws {
        self.call = call
        query = try RecordQuery(call)
        cursor = query.cursor
    }

    /// Answers a call; the first page is read before a stream begins, so that an invalid call gets an error status.
    static func answer(_ call: ApiCall) throws -> HttpAnswer {
        let pages = try RecordPages(call)
        let first = try pages.next()
        guard pages.query.follows, !call.request.isHead else {
            return HttpAnswer(200, type: "application/json", first.text)
        }
        return try call.stream(type: "text/event-stream", pages.event(first), next: pages.nextEvent)
    }

    private func event(_ page: Page) -> [UInt8] {
        Array("id: \(cursor?.text ?? "")\ndata: ".utf8) + page.text + [0x0a]
    }

    /// Waits for the next event or heartbeat, and returns nil when the stream ends.
    private func nextEvent() -> [UInt8]? {
        let due = Instant.now().advanced(byMilliseconds: Self.heartbeatMs)
        while !hasFailed, !call.isAbandoned {
            guard Instant.now() < due else { return Array(": heartbeat\n\n".utf8) }
            query.memory.endPage()
            let isThrottled = call.client.quotaRemainingMs > 0
            if isAtEnd || isThrottled { Thread.sleep(milliseconds: pollMs) }
            guard !isThrottled else { continue }
            do {
                let page = try next()
                if let (status, reason) = call.request.recheck() { throw ApiError(status, reason) }
                if page.hasChanged { return event(page) }
            } catch {
                hasFailed = true
                return Array("event: failure\ndata: \(ApiError(error).json.text)\n\n".utf8)
            }
        }
        return nil
    }

    private func next() throws -> Page {
        let budget = ScanBudget(maxBytes: query.maxBytes, timeoutMs: query.timeoutMs) { [call] in
            call.isAbandoned
        }
        let source = try query.source(by: call.client)
        let leaders = source.leaders
        let start =
            cursor
            ?? ScanCursor(
                at: query.from, topic: leaders.id, partitionCount: leaders.partitions.count)
        guard start.topic == leaders.id else {
            throw ApiError(
                409, "the cursor is of another topic, or of a deleted one",
                advice: "Begin again without it.")
        }
        let partitions = query.partitions ?? Array(leaders.partitions)
        for partition in partitions { try leaders.check(partition) }
        pollMs = min(200 + 2 * partitions.count, 2000)
        let scan = TopicScan(
            from: start, isBackward: query.isBackward, limit: query.limit,
            countsLosses: call.broker.image.usesOwnRecords, source, query.decoder,
            query.writer, budget)
        scan.reportsHeldBack = query.isolation == nil && !query.follows
        let stop = try scan.run(
            ScanScope(partitions, query.filter, until: query.until), isFirstPage: cursor == nil)
        let failed = scan.failures.map(\.partition)
        defer {
            cursor = scan.cursor
            unavailable = failed
            isAtEnd = stop == .end
        }
        return Page(
            text: Self.text(of: scan, stop, budget),
            hasChanged: scan.cursor != cursor || failed != unavailable)
    }

    private static func text(of scan: TopicScan, _ stop: TopicScan.Stop, _ budget: ScanBudget)
        -> [UInt8]
    {
        let progress = JSON.object([
            ("records", JSON(budget.records)), ("bytes", JSON(budget.bytes)),
            ("remaining", JSON(scan.remaining)), ("elapsedMs", JSON(budget.elapsedMs)),
        ])
        let unavailable = scan.failures.map {
            JSON.object([
                ("partition", JSON($0.partition)), ("message", .string(ApiError($0.error).message)),
            ])
        }
        let gaps: [JSON] = scan.gaps.map {
            JSON.object([
                ("partition", JSON($0.partition)), ("offset", JSON($0.to.rawValue)),
                ("reason", .string($0.reason.rawValue)), ("message", .string($0.message)),
            ])
        }
        var rest: [(String, JSON)] = [
            ("cursor", .string(scan.cursor.text)), ("start", .string(scan.start.text)),
            ("stopped", .string(stop.rawValue)), ("progress", progress),
            ("unavailable", .array(unavailable)),
        ]
        if !gaps.isEmpty { rest.append(("gaps", .array(gaps))) }
        let tail = Array("],\(JSON.object(rest).text.dropFirst())\n".utf8)
        return Array([Array("{\"records\":[".utf8), scan.records, tail].joined())
    }
}
