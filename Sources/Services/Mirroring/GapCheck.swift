import Bytes
import ClusterReplication
import Configuration
import KafkaClient
import KafkaProtocol
import LogEngine
import ServiceToolkit
import Syscalls
import Telemetry

/// Finds out whether a copy may go on although the other cluster has compacted away records that it has not copied yet.
///
/// Most removed records were replaced by later ones, and nobody misses them. But without a tombstone, the copy would
/// keep a deleted key. Without a marker, the producer's next marker would end a transaction that it does not belong to.
///
/// Kafka's protocol does not say what was removed, so the check reads both logs. A tombstone is purged only after all
/// older records of its key, and a marker only after all records of its transaction. So nothing is missing if the source
/// still has some record of each key that the copy holds, and of each transaction that is open in it (MI3).
///
/// Nor is either purged within `delete.retention.ms` after it was written. That settles a recent transaction, of which
/// compaction may have left nothing because it was aborted.
///
/// The batches after the gap must have been fetched before the check, which then holds for them.
struct GapCheck {
    let copy: MirrorCopier.Copy
    let source: KafkaClient
    /// The source's broker from which the batches came.
    let leader: Int32
    /// The first offset of the source.
    let start: Offset
    let memory: ServiceAccount
    /// Is told the size of each page of the source, and waits for the rate; false ends the check.
    var proceed: (Int) -> Bool

    /// What the check has found.
    enum Verdict {
        case clear(GapClearance)
        /// The sentence says what the copy would lack.
        case lacks(String)
    }

    /// The keys whose digests have `bits` in the places of `mask`.
    private typealias Share = (mask: Int, bits: Int)

    /// A set of so many digests takes 32 MiB; more keys are compared share by share.
    private static let maxKeys: Int = 3_000_000
    private static let pageBytes: Int = 1 << 20

    /// Reads both logs; `fetched` is when the batches after the gap were asked for.
    func run(fetched: Instant, now: Timestamp) throws(ClientError) -> Verdict {
        var clearance: GapClearance = GapClearance(since: fetched, leader: leader)
        let open: [ProducerDescription] = try copy.openTransactions()
        let ageMs: Int64 = try age(ofRecordsAfter: open, now: now)
        let isRecent: Bool = ageMs < copy.replica.configuration.deleteRetentionMs
        if isRecent {
            clearance.spentMs = ageMs
        } else if try lacksRecords(ofAny: open) {
            return .lacks("the end of a transaction that is open in the copy")
        }
        var shares: [Share] = [(0, 0)]
        while let share = shares.popLast() {
            guard var keys = try liveKeys(in: share, withUndecided: !isRecent) else {
                let mask: Int = share.mask << 1 | 1
                shares += [(mask, share.bits), (mask, share.bits | (share.mask + 1))]
                continue
            }
            let byteCount: Int = keys.capacity * 11
            memory.enter(byteCount)
            defer { memory.enter(-byteCount) }
            clearance.tombstones.formUnion(try removeKeysOfSource(from: &keys))
            guard keys.isEmpty else { return .lacks("the deletion of a key that the copy holds") }
        }
        return .clear(clearance)
    }

    /// Calls `body` with the headers of the source's batches in a range, until it returns false.
    func forEachHeader(in range: Range<Offset>, _ body: (RecordBatchHeader) -> Bool)
        throws(ClientError)
    {
        let name: PartitionName = copy.position.partition
        var next: Offset = range.lowerBound
        while next < range.upperBound {
            let position = FetchedBatches.Position(
                name, topicID: copy.position.topicID, offset: next)
            let page = try source.fetchBatches([position], maxBytes: Self.pageBytes, at: leader)
            guard let part = page.parts[name], !part.batches.isEmpty, proceed(part.batches.count)
            else { throw interruption }
            var place: Int = part.batches.lowerBound
            while place < part.batches.upperBound,
                let header = RecordBatchHeader(page.frame.bytes, at: place)
            {
                guard header.baseOffset < range.upperBound, body(header) else { return }
                place += header.byteCount
                next = header.nextOffset
            }
        }
    }

    // MARK: Transactions

    /// How long ago the source wrote the records that the copy lacks, at most; the largest number without open transactions.
    ///
    /// They are younger than those transactions, and than the markers around them. A marker has its broker's time, so it
    /// also tells if the records have the times of old events, as those of Kafka Streams may.
    private func age(ofRecordsAfter open: [ProducerDescription], now: Timestamp) throws(ClientError)
        -> Int64
    {
        guard let oldest = open.map(\.lastTimestamp).min() else { return .max }
        var times: [Timestamp] = [oldest]
        var request: ReadRequest = ReadRequest()
        request.maxBytes = Self.pageBytes
        // Before the source's start lie the markers that the copy has made up.
        let first: Offset = max(
            start, copy.status.startOffset, copy.status.lastStableOffset.advanced(by: -1))
        do throws(Errno) {
            try copy.replica.read(at: first, request).slice?.forEachHeader { header, _ in
                if header.isControl { times.append(Timestamp(rawValue: header.maxTimestamp)) }
                return true
            }
        } catch {
            throw copy.refusal(.kafkaStorageError, "The copy cannot be read: \(error).")
        }
        return times.map { now.milliseconds(since: $0) }.filter { $0 >= 0 }.min() ?? .max
    }

    /// Whether the source has no copied batch left of one of these transactions.
    private func lacksRecords(ofAny transactions: [ProducerDescription]) throws(ClientError) -> Bool
    {
        guard let first = transactions.compactMap(\.transactionStart).min() else { return false }
        var open: [ProducerDescription] = transactions
        let end: Offset = copy.status.endOffset
        try forEachHeader(in: min(max(start, first), end)..<end) { header in
            open.removeAll {
                $0.id == header.producerID && header.baseOffset >= $0.transactionStart ?? .zero
            }
            return !open.isEmpty
        }
        return !open.isEmpty
    }

    // MARK: Keys

    /// The digests of the keys that have, or may get, a value in the copy; nil if they are too many.
    private func liveKeys(in share: Share, withUndecided: Bool) throws(ClientError) -> Set<Int>? {
        var keys: Set<Int> = []
        var next: Offset = max(start, copy.status.startOffset)
        while next < copy.status.endOffset {
            var request: ReadRequest = ReadRequest()
            let isStable: Bool = next < copy.status.lastStableOffset
            request.isolation = isStable ? .readCommitted : .readUncommitted
            request.currentLeaderEpoch = copy.status.leaderEpoch
            request.maxBytes = Self.pageBytes
            let read: ReadResult = copy.replica.read(at: next, request)
            if let error = read.error { throw copy.refusal(error) }
            guard proceed(0), read.slice != nil || read.awaitsTier else { throw interruption }
            if read.slice == nil { Thread.sleep(milliseconds: 20) }
            do {
                try CommittedPage(read).forEachBatch { batch, isVisible throws(RecordBatchError) in
                    next = batch.header.nextOffset
                    let isDecided: Bool = isStable || !batch.header.isTransactional
                    guard isVisible, isDecided || withUndecided else { return true }
                    try batch.forEachRecord { record in
                        guard let key = Self.digest(of: record), key & share.mask == share.bits
                        else { return true }
                        if record.value != nil {
                            keys.insert(key)
                        } else if isDecided {
                            keys.remove(key)
                        }
                        return keys.count < Self.maxKeys
                    }
                    return keys.count < Self.maxKeys
                }
            } catch {
                let reason: String = (error as? ReadError)?.cause ?? "\(error)"
                throw copy.refusal(.kafkaStorageError, "The copy cannot be read: \(reason).")
            }
            guard keys.count < Self.maxKeys else { return nil }
        }
        return keys
    }

    /// Removes the keys that the source has, and returns the offsets of the tombstones that are all it has of theirs.
    private func removeKeysOfSource(from keys: inout Set<Int>) throws(ClientError) -> [Offset] {
        let end: Offset = copy.status.endOffset
        var tombstones: [Offset] = []
        var next: Offset = start
        while !keys.isEmpty {
            // A record that is not copied yet counts only if it is committed.
            let isCopied: Bool = next < end
            let page: FetchedRecords = try page(
                at: next, isCopied ? .readUncommitted : .readCommitted)
            if page.isEmpty, !isCopied, next >= page.end || page.isUnstable { break }
            guard !page.isEmpty, proceed(try page.extent(before: page.end).byteCount) else {
                throw interruption
            }
            let wanted: Range<Offset> = next..<(isCopied ? end : Offset(rawValue: .max))
            next = try page.forEachRecord(in: wanted, admits: { _ in true }) { place, record in
                guard let key = Self.digest(of: record), keys.remove(key) != nil else {
                    return true
                }
                if record.value == nil, !isCopied { tombstones.append(place.offset) }
                return true
            }
        }
        return tombstones
    }

    private func page(at offset: Offset, _ isolation: IsolationLevel) throws(ClientError)
        -> FetchedRecords
    {
        let name: PartitionName = copy.position.partition
        do throws(ClientError) {
            return try source.fetch(
                topic: name.topic, partition: name.index, from: offset, maxWaitMs: 500,
                maxBytes: Int32(Self.pageBytes), isolation: isolation)
        } catch {
            // Retention may overtake the check, which must not look like a verdict.
            if case .refused(.offsetOutOfRange, _, _) = error { throw interruption }
            throw error
        }
    }

    private var interruption: ClientError {
        copy.refusal(.requestTimedOut, "Its comparison with the original was interrupted.")
    }

    /// The hash has a random seed, so nobody can choose keys that collide.
    private static func digest(of record: borrowing Record) -> Int? {
        guard let key = record.key else { return nil }
        var hasher: Hasher = Hasher()
        unsafe key.withUnsafeBytes { unsafe hasher.combine(bytes: $0) }
        return hasher.finalize()
    }
}
