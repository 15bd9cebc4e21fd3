import Bytes
import ClusterMetadata
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import Scheduling
import Syscalls

/// Brings the write-ahead logs (WALs) of a lost cluster to a restored one.
///
/// It copies the objects that have a ``WalTail``, and gives the partitions spans of them. The first start then replays
/// these as after any failover. Calls wait for the object store.
struct StoredWals: Sendable {
    private(set) var tails: [PartitionKey: WalTail] = [:]
    private var folder: WalFolder = WalFolder(of: "")

    /// The last batch of a producer in a partition.
    private struct LastBatch: Sendable {
        let offset: Offset
        let epoch: ProducerEpoch
        let isMarker: Bool
    }

    init() {}

    /// Reads the index of every object, and keeps the entries behind these ends of the tier.
    init(
        of cluster: String, behind pointers: [PartitionKey: TierPointer?], in store: any ObjectStore
    )
        throws(ObjectStoreError)
    {
        let folder: WalFolder = WalFolder(of: cluster)
        self.folder = folder
        let found: [[WalTail.Link]] = try Self.sideBySide(store.listAll(folder.path), threads: 32) {
            object throws(ObjectStoreError) in
            guard let (wal, number) = folder.object(at: object.key) else { return [] }
            do throws(ObjectStoreError) {
                let index: WalIndex = try WalIndex.read(
                    number, of: wal, size: object.size, expectedBytes: 8 << 10, in: folder, store
                ).index
                return index.entries.filter { entry in
                    pointers[entry.key].map { WalTail.needs(entry, behind: $0) } ?? false
                }.map {
                    WalTail.Link(
                        wal: wal, number: number, size: object.size,
                        position: index.byteCount + $0.place.lowerBound, entry: $0)
                }
            } catch {
                // The tails of the partitions that need a lost object end before it.
                guard error.isLoss else { throw error }
                return []
            }
        }
        for (key, links) in Dictionary(grouping: found.joined(), by: \.entry.key) {
            tails[key] = WalTail(links, behind: pointers[key] ?? nil)
        }
    }

    /// Copies the objects to the folder of a new cluster, and returns the spans of each partition.
    ///
    /// No coordinator is left that could end the open transactions. So a last span, in the WAL `id`, aborts them.
    func copy(to cluster: String, in store: any ObjectStore, abortingIn id: Uuid, now: Timestamp)
        throws(ObjectStoreError) -> [PartitionKey: [WalSpan]]
    {
        let target: WalFolder = WalFolder(of: cluster)
        let objects = Dictionary(grouping: tails.values.flatMap(\.links)) {
            folder.key($0.number, of: $0.wal)
        }
        // Each thread has an object in memory.
        let seen = try Self.sideBySide(Array(objects), threads: 8) {
            object throws(ObjectStoreError) in
            let (first, links) = (object.value[0], object.value)
            let bytes: [UInt8] = try store.read(object.key, in: 0..<first.size)
            try store.putAndCheck(target.key(first.number, of: first.wal), bytes)
            return links.map { (key: $0.entry.key, batches: Self.lastBatches(of: $0, in: bytes)) }
        }
        var last: [PartitionKey: [ProducerID: LastBatch]] = [:]
        for (key, batches) in seen.joined() {
            last[key, default: [:]].merge(batches) { $0.offset > $1.offset ? $0 : $1 }
        }
        var spans: [PartitionKey: [WalSpan]] = tails.mapValues(\.spans)
        var index: WalIndex = WalIndex(confirmedEnd: 0)
        var markers: [UInt8] = []
        for (key, tail) in tails {
            let open = last[key, default: [:]].filter { !$0.value.isMarker }
            guard !open.isEmpty, let before = spans[key]?.last?.epoch else { continue }
            let epoch: LeaderEpoch = LeaderEpoch(rawValue: before.rawValue + 1)
            let batches: [UInt8] = open.enumerated().flatMap { place, producer in
                Self.abortMarker(
                    of: producer.key, producer.value.epoch, at: tail.end.advanced(by: place),
                    in: epoch, now: now)
            }
            index.add(
                batches, at: tail.end..<tail.end.advanced(by: open.count), of: key.topic,
                key.partition, in: epoch,
                logStart: tail.start)
            markers += batches
            spans[key]?.append(WalSpan(of: id, epoch: epoch, first: 0, end: 1))
        }
        if !markers.isEmpty {
            try store.putAndCheck(target.key(0, of: id), index.bytes(as: 0, of: id) + markers)
        }
        return spans
    }

    /// Finds the transactional producers of an entry; the replay checks its bytes.
    private static func lastBatches(of link: WalTail.Link, in object: [UInt8]) -> [ProducerID:
        LastBatch]
    {
        let batches: ArraySlice<UInt8> = object.dropFirst(link.position).prefix(
            link.entry.place.count)
        var found: [ProducerID: LastBatch] = [:]
        var position: Int = 0
        while let header = unsafe RecordBatchHeader(batches.span.bytes, at: position),
            header.byteCount > 0
        {
            position += header.byteCount
            guard header.isTransactional else { continue }
            found[header.producerID] = LastBatch(
                offset: header.baseOffset, epoch: header.producerEpoch, isMarker: header.isControl)
        }
        return found
    }

    private static func abortMarker(
        of producer: ProducerID, _ producerEpoch: ProducerEpoch, at offset: Offset,
        in epoch: LeaderEpoch, now: Timestamp
    ) -> [UInt8] {
        var marker = RecordBatchBuilder.endOfTransaction(
            commits: false, producerID: producer, producerEpoch: producerEpoch, coordinatorEpoch: 0,
            timestamp: now.rawValue)
        marker.header.baseOffset = offset
        marker.header.leaderEpoch = epoch
        let buffer: ByteBuffer = marker.finish()
        return unsafe buffer.bytes.withUnsafeBytes { unsafe Array($0) }
    }

    /// Returns the results in any order, and begins no further item after an error.
    private static func sideBySide<Item: Sendable, Value: Sendable>(
        _ items: [Item], threads: Int,
        _ body: @escaping @Sendable (Item) throws(ObjectStoreError) -> Value
    ) throws(ObjectStoreError) -> [Value] {
        let state = Lock<(values: [Value], error: ObjectStoreError?)>(([], nil))
        ThreadGroup.forEach(items.count, threads: threads, name: "strom-restore") { index in
            guard state.withLock({ $0.error == nil }) else { return }
            do throws(ObjectStoreError) {
                let value: Value = try body(items[index])
                state.withLock { $0.values.append(value) }
            } catch {
                state.withLock { $0.error = error }
            }
        }
        if let error = state.withLock({ $0.error }) { throw error }
        return state.withLock { $0.values }
    }
}

extension WalIndex.Entry {
    fileprivate var key: PartitionKey { PartitionKey(topic: topicID, partition: partition) }
}
