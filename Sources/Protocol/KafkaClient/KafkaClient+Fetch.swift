import Bytes
package import KafkaMessages
package import KafkaProtocol

/// The records that a consumer sees, numbered as on the wire.
package enum IsolationLevel: Int8, Sendable {
    case readUncommitted = 0
    /// Only what was written without a transaction, or in one that was committed.
    case readCommitted = 1
}

/// The memory of a fetch whose records were read, for the next one.
package final class SpareFrame {
    fileprivate var bytes: ByteBuffer?
    package private(set) var byteCount: Int = 0

    package init() {}

    /// Takes the memory of these records.
    package func keep(_ records: consuming FetchedRecords) {
        byteCount = records.frame.capacity
        bytes = records.intoFrame()
    }
}

extension KafkaClient {
    /// Fetches from a partition, from an offset on; waits `maxWaitMs` where there is nothing yet.
    ///
    /// `admits` is asked whether there is memory for the answer: the first batch comes whole, however large. A leader in
    /// another epoch than `currentEpoch` refuses. A reader that has planned for so many partitions names that number in
    /// `knownPartitionCount`, and still gets the keys that a later rescaling has moved away. A reader of committed records
    /// that names the open transactions in `passing` gets the records behind them, and none of theirs.
    package func fetch(
        topic name: String, partition index: Int32, from offset: Offset, maxWaitMs: Int32,
        maxBytes: Int32 = 4 << 20, isolation: IsolationLevel = .readUncommitted,
        currentEpoch: LeaderEpoch = .none, knownPartitionCount: Int = 0,
        reusing spare: SpareFrame? = nil,
        passing open: [(producer: ProducerID, first: Offset)] = [], admits: ((Int) -> Bool)? = nil
    ) throws(ClientError) -> FetchedRecords {
        try withLeader(of: index, topic: name) { broker, topic throws(ClientError) in
            var request = FetchRequest(
                name, topic.id, index, from: offset, maxWaitMs: maxWaitMs, maxBytes: maxBytes,
                isolation,
                knownPartitionCount)
            request.topics[0].partitions[0].currentLeaderEpoch = currentEpoch.rawValue
            request.passesOpenTransactions = !open.isEmpty
            let posted: PostedRequest<FetchRequest> = try broker.post(fetch: request)
            broker.spareFrame = spare?.bytes.take()
            var fetched: FetchedRecords = try records(of: posted, admits)
            fetched.aborted += open.map { .init(producerID: $0.producer, firstOffset: $0.first) }
            return fetched
        }
    }

    /// Sends such a fetch without waiting for its answer.
    package func postFetch(
        topic name: String, partition index: Int32, from offset: Offset, maxWaitMs: Int32,
        maxBytes: Int32, isolation: IsolationLevel, knownPartitionCount: Int = 0
    ) throws(ClientError) -> PostedRequest<FetchRequest> {
        try withLeader(of: index, topic: name) { broker, topic throws(ClientError) in
            try broker.post(
                fetch: FetchRequest(
                    name, topic.id, index, from: offset, maxWaitMs: maxWaitMs, maxBytes: maxBytes,
                    isolation,
                    knownPartitionCount)
            )
        }
    }

    /// Waits for the answer to that fetch, and does not repeat it.
    package func finish(_ fetch: PostedRequest<FetchRequest>, admits: ((Int) -> Bool)?)
        throws(ClientError) -> FetchedRecords
    {
        try using(fetch.connection) { _ throws(ClientError) in try records(of: fetch, admits) }
    }

    private func records(of fetch: PostedRequest<FetchRequest>, _ admits: ((Int) -> Bool)?)
        throws(ClientError) -> FetchedRecords
    {
        fetch.connection.admits = admits
        defer { fetch.connection.admits = nil }
        let name: String = fetch.request.topics[0].topic
        let asked: FetchRequest.Topics.Partitions = fetch.request.topics[0].partitions[0]
        return try FetchedRecords(
            fetch.connection.receive(FetchRequest.self, version: fetch.version),
            IsolationLevel(rawValue: fetch.request.isolationLevel) ?? .readUncommitted, topic: name,
            partition: asked.partition, from: Offset(rawValue: asked.fetchOffset)
        ) { code throws(ClientError) in
            try check(code, "partition \(asked.partition) of \(name)", nil)
        }
    }
}

extension BrokerConnection {
    fileprivate func post(fetch: FetchRequest) throws(ClientError) -> PostedRequest<FetchRequest> {
        // Versions after 12 name topics only by id, so they cannot be used if the id is unknown.
        let version: Int16 = try post(fetch, atMost: fetch.topics[0].topicId.isZero ? 12 : .max)
        return PostedRequest(request: fetch, connection: self, version: version)
    }
}

extension FetchRequest {
    fileprivate init(
        _ topic: String, _ id: Uuid, _ index: Int32, from offset: Offset, maxWaitMs: Int32,
        maxBytes: Int32, _ isolation: IsolationLevel, _ knownPartitionCount: Int
    ) {
        let partition: Topics.Partitions = .init(
            partition: index, fetchOffset: offset.rawValue, partitionMaxBytes: maxBytes)
        let wanted: Topics = .init(
            topic: topic, topicId: id, partitions: [partition])
        self.init()
        self.maxWaitMs = maxWaitMs
        minBytes = 1
        self.maxBytes = maxBytes
        isolationLevel = isolation.rawValue
        topics = [wanted]
        self.knownPartitionCount = Int32(clamping: knownPartitionCount)
    }
}

/// The offset, timestamp and leader epoch of a fetched record, derived from its batch's header.
package struct RecordPosition: Equatable, Sendable {
    /// Why a reader of committed records does not get a record of a transaction.
    package enum Uncommitted: String, Sendable {
        case aborted
        /// The fetch does not tell how the transaction ends.
        case pending
    }

    package let offset: Offset
    /// In milliseconds since 1970; -1 for none.
    package let timestamp: Int64
    /// Whether the broker has set the timestamp, when it appended the batch.
    package let hasAppendTime: Bool
    /// Nil unless the reader has asked for marks.
    package fileprivate(set) var uncommitted: Uncommitted?
    package let leaderEpoch: LeaderEpoch
    /// The producer of its batch, if a fetch has brought the record.
    package fileprivate(set) var producerID: ProducerID?

    package init(
        offset: Offset, timestamp: Int64, hasAppendTime: Bool, leaderEpoch: LeaderEpoch
    ) {
        self.offset = offset
        self.timestamp = timestamp
        self.hasAppendTime = hasAppendTime
        self.leaderEpoch = leaderEpoch
    }
}

/// The whole batches that a fetch has returned for one partition.
package struct FetchedRecords: ~Copyable {
    fileprivate let frame: ByteBuffer
    private let range: Range<Int>
    private let topic: String
    private let partition: Int32
    private let offset: Offset
    fileprivate var aborted: [AbortedFilter.Aborted]
    /// The offset after the last record that consumers see.
    package let end: Offset
    /// Whether an open transaction begins at or before the requested offset.
    package let isUnstable: Bool
    private let isolation: IsolationLevel

    fileprivate init(
        _ answer: consuming BrokerConnection.Answer<FetchResponse>, _ isolation: IsolationLevel,
        topic: String, partition: Int32,
        from offset: Offset, check: (Int16) throws(ClientError) -> Void
    ) throws(ClientError) {
        try check(answer.response.errorCode)
        let part = answer.response.responses.first?.partitions.first
        if let part { try check(part.errorCode) }
        // Swift 6.3 destroys the unfinished `self` if an operand of `&&` reads one of its properties.
        let highWatermark: Int64 = part?.highWatermark ?? -1
        let stableEnd: Int64 = part?.lastStableOffset ?? -1
        let isOpen =
            stableEnd >= 0 && stableEnd <= offset.rawValue && offset.rawValue < highWatermark
        self.topic = topic
        self.partition = partition
        self.offset = offset
        end = Offset(rawValue: highWatermark)
        self.isolation = isolation
        isUnstable = isOpen
        aborted = (part?.abortedTransactions ?? []).map { aborted in
            .init(
                producerID: ProducerID(rawValue: aborted.producerId),
                firstOffset: Offset(rawValue: aborted.firstOffset))
        }
        if case .inFrame(let range)? = part?.records { self.range = range } else { range = 0..<0 }
        frame = answer.intoFrame()
    }

    /// Batches that no Fetch has brought, such as those of one partition in the answer to a ShareFetch.
    package init(
        copying batches: RawSpan, of topic: String, _ partition: Int32, from offset: Offset = .zero
    ) {
        var copy = ByteBuffer(capacity: batches.byteCount)
        copy.append(batches)
        frame = copy
        self.topic = topic
        self.partition = partition
        range = 0..<batches.byteCount
        self.offset = offset
        aborted = []
        isolation = .readUncommitted
        isUnstable = false
        end = Offset(rawValue: -1)
    }

    package var isEmpty: Bool { range.isEmpty }

    fileprivate consuming func intoFrame() -> ByteBuffer { frame }

    /// Measures the complete batches before `end`: their offsets including gaps, their total size, and the largest
    /// size.
    package func extent(
        before end: Offset
    ) throws(ClientError) -> (offsets: Range<Offset>, byteCount: Int, largest: Int) {
        var first = offset
        var next = offset
        var rest = range
        var largest = 0
        while next < end, let header = RecordBatchHeader(frame.bytes.extracting(rest)),
            header.hasPossibleOffsets, header.nextOffset > next,
            header.byteCount >= RecordBatchHeader.byteCount, header.byteCount <= rest.count
        {
            guard header.baseOffset < end else {
                return (first..<end, range.count - rest.count, largest)
            }
            first = min(first, header.baseOffset)
            next = header.nextOffset
            rest = rest.dropFirst(header.byteCount)
            largest = max(largest, header.byteCount)
        }
        guard next > offset else { throw damaged(frame.bytes.extracting(range), comingTo: offset) }
        return (first..<next, range.count - rest.count, largest)
    }

    /// Calls `body` with the header of each whole batch, and with whether that is the marker of an aborted transaction.
    package func forEachBatch(_ body: (RecordBatchHeader, _ aborts: Bool) -> Void) {
        var rest: Range<Int> = range
        while let header = try? soundHeader(frame.bytes.extracting(rest)) {
            body(header, header.abortsTransaction(frame.bytes.extracting(rest)))
            rest = rest.dropFirst(header.byteCount)
        }
    }

    /// Calls `body` with each record from the requested offset on, until it returns false.
    ///
    /// Control records are left out, and with ``IsolationLevel/readCommitted`` those of aborted transactions.
    ///
    /// - Returns: the offset to continue from; the requested one if nothing came.
    package func forEachRecord(
        _ body: (RecordPosition, borrowing Record) -> Bool
    ) throws(ClientError) -> Offset {
        try forEachRecord(in: offset..<Offset(rawValue: .max), admits: { _ in true }, body)
    }

    /// Calls `body` with each record of a range, which may begin anywhere in the first batch.
    ///
    /// It stops where `admits` has no memory for expanding a batch. With `marks`, aborted records are not left out, and
    /// places have ``RecordPosition/uncommitted``.
    package func forEachRecord(
        in wanted: Range<Offset>, marks: Bool = false, admits: (Int) -> Bool,
        _ body: (RecordPosition, borrowing Record) -> Bool
    ) throws(ClientError) -> Offset {
        var next = offset
        var rest = range
        var filter = AbortedFilter(aborted)
        while !rest.isEmpty, next < wanted.upperBound {
            let bytes = frame.bytes.extracting(rest)
            let header: RecordBatchHeader
            do throws(RecordBatchError) {
                header = try soundHeader(bytes)
            } catch .cutOff where rest != range {
                // The fetch's byte limit truncated this batch. That is normal for all but the first one (KIP-74).
                break
            } catch {
                throw damaged(bytes, comingTo: next)
            }
            guard isInPlace(header, in: bytes, from: next) else {
                throw .damagedBatch(
                    topic: topic, partition: partition, offset: next, next: next.advanced(by: 1))
            }
            let isLeftOut = filter.skips(header, endsAborted: header.abortsTransaction(bytes))
            var mark: RecordPosition.Uncommitted?
            if marks, header.isTransactional, !header.isControl {
                mark = isolation == .readUncommitted ? .pending : isLeftOut ? .aborted : nil
            }
            if !isLeftOut || mark != nil, header.nextOffset > wanted.lowerBound,
                let stop = try show(bytes, wanted, comingTo: next, mark, admits, body)
            {
                return stop
            }
            next = max(next, header.nextOffset)
            rest = rest.dropFirst(header.byteCount)
        }
        return min(next, wanted.upperBound)
    }

    /// Whether the first batch's offsets fit between those already read and the next batch.
    ///
    /// The CRC does not cover the base offset, so its corruption can only be detected in this way.
    private func isInPlace(
        _ header: RecordBatchHeader, in bytes: RawSpan, from next: Offset
    ) -> Bool {
        // Only the first one may begin before what was asked for.
        let first = next == offset ? header.lastOffset : header.baseOffset
        guard header.hasPossibleOffsets, first >= next else { return false }
        guard let following = RecordBatchHeader(bytes, at: header.byteCount) else { return true }
        return following.baseOffset < next || following.baseOffset >= header.baseOffset
    }

    /// The header of the batch at the front, once its length and its checksum are known to be right.
    private func soundHeader(_ bytes: RawSpan) throws(RecordBatchError) -> RecordBatchHeader {
        let batch = try RecordBatch(atFrontOf: bytes)
        try batch.validate()
        return batch.header
    }

    /// Returns the error for the first batch, which cannot be read; everything before `next` has been read.
    private func damaged(_ bytes: RawSpan, comingTo next: Offset) -> ClientError {
        var offset = next
        var last = next
        if let header = RecordBatchHeader(bytes), header.hasPossibleOffsets {
            offset = header.baseOffset
            // Messages of older formats have one offset, which is that of the last one in them.
            last = header.magic == 2 ? header.lastOffset : header.baseOffset
        }
        return .damagedBatch(
            topic: topic, partition: partition, offset: offset,
            next: Offset(rawValue: max(next, last).rawValue &+ 1))
    }

    /// Passes the records of the first batch to `body`; returns the offset to continue from if it stops early.
    ///
    /// The decompression limit starts at 1 MiB and is quadrupled as needed, so that small batches reserve little
    /// memory.
    private func show(
        _ bytes: RawSpan, _ wanted: Range<Offset>, comingTo next: Offset,
        _ mark: RecordPosition.Uncommitted?, _ admits: (Int) -> Bool,
        _ body: (RecordPosition, borrowing Record) -> Bool
    ) throws(ClientError) -> Offset? {
        var position = wanted.lowerBound
        var goesOn = true
        var limit = 1 << 20
        while true {
            do throws(RecordBatchError) {
                let batch = try RecordBatch(atFrontOf: bytes)
                let header = batch.header
                guard !header.attributes.isCompressed || admits(2 * limit) else {
                    return max(position, next)
                }
                try batch.forEachRecord(expandingTo: limit) { record in
                    var place = RecordPosition(
                        offset: Offset(
                            rawValue: header.baseOffset.rawValue &+ Int64(record.offsetDelta)),
                        timestamp: header.timestamp(ofDelta: record.timestampDelta),
                        hasAppendTime: header.attributes.usesLogAppendTime,
                        leaderEpoch: header.leaderEpoch)
                    place.uncommitted = mark
                    place.producerID = header.producerID
                    guard place.offset >= position else { return true }
                    let isWanted = place.offset < wanted.upperBound
                    position = isWanted ? place.offset.advanced(by: 1) : wanted.upperBound
                    goesOn = isWanted && body(place, record)
                    return goesOn
                }
                return goesOn ? nil : position
            } catch .expandsTooFar where limit < Decompression.maxExpandedBytes {
                limit *= 4
            } catch {
                throw damaged(bytes, comingTo: next)
            }
        }
    }
}

extension RecordBatchHeader {
    /// Whether the batch is the marker of an aborted transaction.
    package func abortsTransaction(_ bytes: RawSpan) -> Bool {
        guard isControl, let batch = try? RecordBatch(atFrontOf: bytes) else { return false }
        var isAbort = false
        _ = try? batch.forEachRecord { record in
            if let key = record.key { isAbort = ControlRecord(key: key)?.kind == .abort }
            return false
        }
        return isAbort
    }
}
