import Bytes
import ClusterBroker
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import MergeEngines
import ServiceToolkit
import Syscalls

/// Answers a ReadSource request with the committed batches of partitions that this broker leads.
///
/// The request also tells an input how far its table has come, so that retention keeps the rest, and which rows have expired.
struct SourceReader {
    private typealias Asked = ReadSourceRequest.Partitions
    private typealias Answer = ReadSourceResponse.Partitions

    private let request: ReadSourceRequest
    private let waits: ReplicaWaits
    private var runner: ServiceRunner { waits.runner }
    /// The replica of each partition in the request.
    let replicas: [Replica?]

    /// A request that waits longer than `usual` comes from an idle table, and none waits longer than `idle`.
    static let waitMs: (usual: Int32, idle: Int32) = (500, 60_000)
    /// An answer ends after the batch that brings it to this size.
    private static let usualBytes: Int = 1 << 20

    init(_ request: ReadSourceRequest, _ waits: ReplicaWaits) {
        self.request = request
        self.waits = waits
        replicas = request.partitions.map {
            waits.runner.broker.replica(of: request.topicId, $0.index)
        }
    }

    /// Whether a partition has records for the request; an idle table must also learn at once that it cannot be read.
    var hasNews: Bool {
        zip(replicas, request.partitions).contains { replica, asked in
            let ends: LeaderEnds? = replica?.leaderEnds
            return ends?.lastStableOffset.rawValue ?? 0 > asked.offset
                || request.maxWaitMs > Self.waitMs.usual
                    && ends?.epoch.rawValue != asked.leaderEpoch
        }
    }

    /// Waits until a partition has something to tell, or the request's time is up.
    func answer() async throws -> ReadSourceResponse {
        var expiredEnds: [Int32: Int64] = [:]
        var unprepared: [(Replica, Asked)] = []
        for case (let replica?, let asked) in zip(replicas, request.partitions) {
            if !prepare(replica, for: asked) { unprepared.append((replica, asked)) }
            if !asked.expired.isEmpty {
                expiredEnds[asked.index] = expire(in: replica, asked)?.rawValue
            }
        }
        let time: Range<Instant> = runner.next(Int64(min(request.maxWaitMs, Self.waitMs.idle)))
        if !time.isEmpty, !hasNews {
            // The shortest pause lets a steady stream of small batches share rounds.
            try await runner.backOff(since: time.lowerBound)
            try await waits.wait(for: replicas.compactMap(\.self), before: time.upperBound) {
                hasNews
            }
        }
        var response: ReadSourceResponse = ReadSourceResponse()
        var room: Int = Self.usualBytes
        response.partitions = zip(replicas, request.partitions).map { replica, asked in
            var answer: Answer = read(replica, for: asked, maxBytes: room)
            answer.expiredEnd = expiredEnds[asked.index] ?? 0
            room -= answer.batches.count
            return answer
        }
        // An input may have begun to lead meanwhile, and a table that finds nothing in it does not ask again soon.
        for (replica, asked) in unprepared { _ = prepare(replica, for: asked) }
        return response
    }

    /// Renews the hold of an input, and brings one that was resumed to the offset at which its table goes on.
    ///
    /// - Returns: false if the input does not lead in the request's epoch.
    private func prepare(_ replica: Replica, for asked: Asked) -> Bool {
        guard request.firstEpoch < 0, let input = replica.configuration.definition.mergeInput
        else { return true }
        guard let ends = replica.leaderEnds, ends.epoch.rawValue == asked.leaderEpoch else {
            return false
        }
        replica.hold(.changes(from: Offset(rawValue: asked.committedEnd)))
        replica.mergedRowBytes = Int(asked.rowBytes)
        let resumed: Offset = Offset(rawValue: input.resumption(of: asked.index).offset)
        guard ends.end < resumed else { return true }
        var batches: DerivedBatches = DerivedBatches(from: ends.end)
        batches.end(at: resumed)
        // The next request tries again.
        _ = try? batches.append(to: replica, in: ends.epoch, now: runner.broker.wallTime)
        return true
    }

    /// Appends the tombstones of expired rows as a producer would, and returns their end; nil if the input refuses them.
    private func expire(in replica: Replica, _ asked: Asked) -> Offset? {
        guard replica.configuration.definition.mergeInput != nil,
            let ends = replica.leaderEnds, ends.epoch.rawValue == asked.leaderEpoch
        else { return nil }
        let now: Timestamp = runner.broker.wallTime
        var batch: RecordBatchBuilder = RecordBatchBuilder()
        for row in asked.expired {
            batch.append(
                timestamp: now.rawValue, key: row.key, value: nil,
                headers: ExpiryTombstone.headers(
                    forRowAt: Offset(rawValue: row.offset), keySchema: row.keySchema))
        }
        var buffer: ByteBuffer = ByteBuffer()
        let header: RecordBatchHeader = batch.finish(into: &buffer)
        var frame: MutableRawSpan = buffer.mutableBytes
        return try? replica.append(
            &frame, batchAt: 0..<header.byteCount, header: header, requiredAcks: -1, now: now
        ).end
    }

    private func read(_ replica: Replica?, for asked: Asked, maxBytes: Int) -> Answer {
        var answer: Answer = .init(nextOffset: asked.offset)
        guard let replica, let ends = replica.leaderEnds, ends.epoch.rawValue == asked.leaderEpoch,
            request.firstEpoch < 0
                ? !ends.isPaused
                : ends.scaling?.attempt != nil && ends.scaling?.firstEpoch == request.firstEpoch
        else {
            answer.errorCode = ErrorCode.notLeaderOrFollower.rawValue
            return answer
        }
        answer.startOffset = ends.start.rawValue
        answer.stableEnd = ends.lastStableOffset.rawValue
        answer.round = ends.scaling?.attempt?.round ?? 0
        answer.isQuiet = ends.isQuiet
        answer.isSettled = ends.isPaused && ends.isSettled
        let start: Offset = Offset(rawValue: asked.offset)
        guard start <= ends.end else {
            let resumed: Int64? = replica.configuration.definition.mergeInput?.resumption(
                of: asked.index
            )
            .offset
            let code: ErrorCode =
                asked.offset <= resumed ?? 0 ? .notLeaderOrFollower : .offsetOutOfRange
            answer.errorCode = code.rawValue
            return answer
        }
        guard maxBytes > 0, start >= ends.start, start < ends.lastStableOffset else {
            return answer
        }
        do throws(ReadError) {
            try add(
                replica.readCommitted(at: start, in: ends.epoch, maxBytes: maxBytes), to: &answer)
        } catch {
            answer.errorCode = ErrorCode.kafkaStorageError.rawValue
            answer.problem = error.isRetriable ? nil : error.cause
        }
        return answer
    }

    private func add(_ result: ReadResult, to answer: inout Answer) throws(ReadError) {
        let page: CommittedPage = try CommittedPage(result)
        answer.purgeEnd = result.purge.end.rawValue
        answer.purgeDigest = result.purge.digest
        if page.isAtEnd { answer.nextOffset = answer.stableEnd }
        var position: Int = 0
        do throws(RecordBatchError) {
            try page.forEachBatch { batch, isVisible in
                let end: Int = position + batch.header.byteCount
                if isVisible { answer.batches += page.bytes[position..<end] }
                answer.nextOffset = batch.header.nextOffset.rawValue
                position = end
                return true
            }
        } catch {
            // The batches before a damaged one count, and the next read reports the damage.
            if position == 0 { throw .damaged(at: Offset(rawValue: answer.nextOffset), error) }
        }
    }
}
