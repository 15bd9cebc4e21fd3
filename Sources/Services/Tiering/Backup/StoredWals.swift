import Bytes
import ClusterMetadata
import KafkaProtocol
package import LogEngine
import LogTier
package import ObjectStorage
import Scheduling
import Syscalls

/// Brings the write-ahead logs (WALs) of a lost cluster to a restored one.
///
/// It copies the objects that have a ``WalTail``, and gives the partitions spans of them. The first start then replays
/// these as after any failover. Calls wait for the object store.
package struct StoredWals: Sendable {
    private(set) var tails: [PartitionKey: WalTail] = [:]
    /// The keys of the objects whose indexes are damaged.
    package private(set) var damaged: [String] = []
    /// The key of the object by which nodes recognize the store, if that is missing.
    package private(set) var missingHome: String?
    private var folder: WalFolder = WalFolder(of: "")
    /// The size of each object that was listed, by its key.
    private var sizes: [String: Int] = [:]

    /// What an object's index says.
    private struct Found: Sendable {
        let wal: Uuid
        let number: Int64
        /// Nil if the index is damaged.
        var confirmedEnd: Int64?
        var links: [WalTail.Link] = []
    }

    /// The last batch of a producer in a partition.
    private struct LastBatch: Sendable {
        let offset: Offset
        let epoch: ProducerEpoch
        let isMarker: Bool
    }

    init() {}

    /// Reads the index of every object, and keeps the entries that continue the tier of a diskless partition.
    ///
    /// If another history has written there too, only the WALs count that the metadata backup names.
    init(of cluster: StoredCluster, in store: any ObjectStore) throws(ObjectStoreError) {
        let pointers: [PartitionKey: TierPointer?] = Dictionary(
            uniqueKeysWithValues: cluster.partitions.filter(\.isDiskless).map {
                ($0.key, $0.pointer)
            })
        guard !pointers.isEmpty else { return }
        let named: [Uuid] = cluster.image.topics.all.flatMap(\.allPartitions).compactMap(\.diskless)
            .flatMap {
                [$0.wal] + $0.spans.map(\.wal)
            }
        let chosen: Set<Uuid>? = cluster.isShared ? Set(named) : nil
        let folder: WalFolder = WalFolder(of: cluster.name)
        self.folder = folder
        // One list may lag.
        let listed: [StoredObject] = try store.listAll(folder.path) + store.listAll(folder.path)
        sizes = Dictionary(listed.map { ($0.key, $0.size) }) { $1 }
        missingHome = sizes[folder.home] == nil ? folder.home : nil
        let found: [Found] = try Self.sideBySide(Array(sizes), threads: 32) {
            object throws(ObjectStoreError) -> Found? in
            guard let (wal, number) = folder.object(at: object.key), chosen?.contains(wal) != false
            else { return nil }
            do throws(ObjectStoreError) {
                let index: WalIndex = try WalIndex.read(
                    number, of: wal, size: object.value, expectedBytes: 8 << 10, in: folder, store
                ).index
                let links: [WalTail.Link] = index.entries.filter { entry in
                    pointers[entry.key].map { WalTail.needs(entry, behind: $0) } ?? false
                }.map {
                    WalTail.Link(
                        wal: wal, number: number, size: object.value,
                        position: index.byteCount + $0.place.lowerBound, entry: $0)
                }
                return Found(
                    wal: wal, number: number, confirmedEnd: index.confirmedEnd, links: links)
            } catch {
                // The tails of the partitions that need a lost object end before it.
                guard error.isLoss else { throw error }
                return error == .notFound ? nil : Found(wal: wal, number: number)
            }
        }.compactMap(\.self)
        damaged = found.filter { $0.confirmedEnd == nil }.map { folder.key($0.number, of: $0.wal) }
            .sorted()
        let seals: [Uuid: Int64] = Dictionary(grouping: found, by: \.wal).mapValues(Self.seal)
        for (key, links) in Dictionary(grouping: found.flatMap(\.links), by: \.entry.key) {
            tails[key] = WalTail(links, behind: pointers[key] ?? nil, seals: seals)
        }
    }

    /// The first missing number of a WAL that cannot be shown to have been confirmed.
    private static func seal(of objects: [Found]) -> Int64 {
        let numbers: Set<Int64> = Set(objects.map(\.number))
        var end: Int64 = objects.compactMap(\.confirmedEnd).max() ?? 0
        while numbers.contains(end) { end += 1 }
        return end
    }

    /// Finds what they have lost of some partitions; `wholly` also checks their batches.
    package func losses(
        of chosen: [StoredCluster.Partition], wholly: Bool, in store: any ObjectStore
    )
        throws(ObjectStoreError) -> [TopicPartition: [StoredCluster.Loss]]
    {
        let broken: [PartitionKey: [StoredCluster.Loss]] = try damagedEntries(
            of: wholly ? Set(chosen.map(\.key)) : [], in: RecheckingStore(store))
        var found: [TopicPartition: [StoredCluster.Loss]] = [:]
        for partition in chosen {
            var losses: [StoredCluster.Loss] = broken[partition.key] ?? []
            if partition.hasLostRecords {
                losses.append(loss(of: partition.missing, in: partition.key))
            }
            if !losses.isEmpty { found[partition.name] = losses }
        }
        return found
    }

    /// Names the object that a partition lacks behind its tail, or else the folder of all WALs.
    private func loss(of offsets: Range<Offset>, in key: PartitionKey) -> StoredCluster.Loss {
        guard let next = tails[key]?.behindGap.first,
            tails[key]?.links.last?.wal ?? next.wal == next.wal,
            let object = (0..<next.number).reversed().lazy.map({ folder.key($0, of: next.wal) })
                .first(where: { sizes[$0] == nil || damaged.contains($0) })
        else { return StoredCluster.Loss(key: folder.path, offsets: offsets, state: "incomplete") }
        return StoredCluster.Loss(
            key: object, offsets: offsets, state: sizes[object] == nil ? "missing" : "damaged")
    }

    /// Finds the entries of these partitions whose batches are damaged.
    private func damagedEntries(of keys: Set<PartitionKey>, in store: any ObjectStore)
        throws(ObjectStoreError) -> [PartitionKey: [StoredCluster.Loss]]
    {
        let links: [WalTail.Link] = keys.flatMap { tails[$0]?.links ?? [] }
        let broken: [[WalTail.Link]] = try forEachObject(with: links, in: store) { links, bytes in
            links.filter {
                let batches: ArraySlice<UInt8> = $0.batches(in: bytes)
                return CRC32C.checksum(unsafe batches.span.bytes) != $0.entry.checksum
            }
        }
        return Dictionary(grouping: broken.joined(), by: \.entry.key).mapValues { links in
            links.sorted { $0.entry.offsets.lowerBound < $1.entry.offsets.lowerBound }.map {
                StoredCluster.Loss(
                    key: folder.key($0.number, of: $0.wal), offsets: $0.entry.offsets,
                    state: "damaged")
            }
        }
    }

    /// Downloads each object with some of these entries once; each of its threads has one in memory.
    private func forEachObject<Value: Sendable>(
        with links: [WalTail.Link], in store: any ObjectStore,
        _ body: @escaping @Sendable ([WalTail.Link], [UInt8]) throws(ObjectStoreError) -> Value
    ) throws(ObjectStoreError) -> [Value] {
        let objects = Dictionary(grouping: links) { folder.key($0.number, of: $0.wal) }
        return try Self.sideBySide(Array(objects), threads: 8) { object throws(ObjectStoreError) in
            try body(object.value, store.read(object.key, in: 0..<object.value[0].size))
        }
    }

    /// Copies the objects to the folder of a new cluster, and returns the spans of each partition.
    ///
    /// No coordinator is left that could end the open transactions. So a last span, in the WAL `id`, aborts them.
    func copy(to cluster: String, in store: any ObjectStore, abortingIn id: Uuid, now: Timestamp)
        throws(ObjectStoreError) -> [PartitionKey: [WalSpan]]
    {
        let target: WalFolder = WalFolder(of: cluster)
        let seen = try forEachObject(with: tails.values.flatMap(\.links), in: store) {
            links, bytes throws(ObjectStoreError) in
            try store.putAndCheck(target.key(links[0].number, of: links[0].wal), bytes)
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
        let batches: ArraySlice<UInt8> = link.batches(in: object)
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
