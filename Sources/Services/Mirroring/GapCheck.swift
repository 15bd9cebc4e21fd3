import Bytes
import ClusterReplication
import Configuration
import KafkaClient
import KafkaProtocol
import LogEngine
import ServiceToolkit
import Syscalls
import Telemetry

/// Finds out whether a copy may go on although the other cluster has removed records that it has not copied yet.
///
/// Most removed records were replaced by later ones, and nobody misses them. But without a tombstone, the copy would
/// keep a deleted key. Without a marker, the producer's next marker would end a transaction that it does not belong to.
///
/// Kafka's protocol does not say what was removed, so the check reads both logs. A tombstone is purged only after all
/// older records of its key, and a marker only after all records of its transaction. So nothing is missing if the source
/// still has some record of each key that the copy holds, and of each transaction that is open in it (MI3).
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
    let proceed: (Int) -> Bool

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
        for producer in try transactionsWithoutRecords() {
            // A marker is younger than the records of its transaction.
            let ageMs: Int64 = now.rawValue.subtractingSaturated(producer.lastTimestamp.rawValue)
            guard start <= copy.status.endOffset,
                (0..<copy.replica.configuration.deleteRetentionMs).contains(ageMs)
            else { return .lacks("the end of a transaction that is open in the copy") }
            clearance.spentMs = max(clearance.spentMs, ageMs)
        }
        var shares: [Share] = [(0, 0)]
        while let share = shares.popLast() {
            guard var keys = try liveKeys(in: share) else {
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

    // MARK: Transactions

    /// The transactions that are open in the copy, and of which the source has no copied batch left.
    private func transactionsWithoutRecords() throws(ClientError) -> [ProducerDescription] {
        var open: [ProducerDescription]
        do {
            open = try copy.replica.producers().filter { $0.transactionStart != nil }
        } catch {
            throw copy.refusal(error)
        }
        var next: Offset = max(start, open.compactMap(\.transactionStart).min() ?? start)
        while !open.isEmpty, next < copy.status.endOffset {
            let name: PartitionName = copy.position.partition
            let position = FetchedBatches.Position(
                name, topicID: copy.position.topicID, offset: next)
            let page = try source.fetchBatches([position], maxBytes: Self.pageBytes, at: leader)
            guard let part = page.parts[name], !part.batches.isEmpty, proceed(part.batches.count)
            else { throw interruption }
            var place: Int = part.batches.lowerBound
            while place < part.batches.upperBound,
                let header = RecordBatchHeader(page.frame.bytes, at: place)
            {
                open.removeAll {
                    $0.id == header.producerID && header.baseOffset < copy.status.endOffset
                        && header.baseOffset >= $0.transactionStart ?? .zero
                }
                place += header.byteCount
                next = header.nextOffset
            }
        }
        return open
    }

    // MARK: Keys

    /// The digests of the keys that have, or may get, a value in the copy; nil if they are too many.
    private func liveKeys(in share: Share) throws(ClientError) -> Set<Int>? {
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
                    guard isVisible else { return true }
                    let isDecided: Bool = isStable || !batch.header.isTransactional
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
        let name: PartitionName = copy.position.partition
        let end: Offset = copy.status.endOffset
        var tombstones: [Offset] = []
        var next: Offset = start
        while !keys.isEmpty {
            // A record that is not copied yet counts only if it is committed.
            let isCopied: Bool = next < end
            let page = try source.fetch(
                topic: name.topic, partition: name.index, from: next, maxWaitMs: 500,
                maxBytes: Int32(Self.pageBytes),
                isolation: isCopied ? .readUncommitted : .readCommitted)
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
