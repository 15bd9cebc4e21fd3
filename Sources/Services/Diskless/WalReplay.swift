import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import ServiceToolkit
import Syscalls
import Telemetry

/// Replays one span of each of several partitions, all of which lie in the same write-ahead log.
///
/// It reads each index once, and downloads only the batches that the logs lack. A read that fails is repeated alone, so
/// the replay keeps its progress. A partition leads after its last span. After any other error it waits for the next
/// replay, which skips what the log has by then.
///
/// It need not fit on the disk: when it has taken half of the free space, it waits until the tier has these records.
///
/// A lost object may have had records of any partition. But entries join without gaps, so the next entry of a partition
/// shows whether it lacks something.
struct WalReplay {
    /// A partition, and the objects of its span.
    ///
    /// It is not Sendable by itself: only the service's serial queue uses its variables.
    final class Member: @unchecked Sendable {
        let partition: LedPartition
        let objects: Range<Int64>
        /// The first lost object since the partition's last entry.
        fileprivate var doubt: Int64?
        fileprivate var error: ObjectStoreError?

        init(_ partition: LedPartition, _ objects: Range<Int64>) {
            self.partition = partition
            self.objects = objects
        }

        fileprivate var isActive: Bool { partition.stage == .replaying && error == nil }
        fileprivate var end: Offset { partition.replayed?.end ?? .zero }
    }

    /// An object, and the parts of it that the members need.
    private struct Download {
        let number: Int64
        /// Nil if the object is lost.
        var index: WalIndex?
        /// The places are counted from the end of the index.
        var parts: [(place: Range<Int>, read: StoreCall<[UInt8]>)] = []

        var byteCount: Int { parts.reduce(0) { $0 + $1.place.count } }
    }

    private typealias IndexRead = StoreCall<(index: WalIndex, front: [UInt8])>

    private let wal: Uuid
    private let members: [PartitionKey: Member]
    private let context: WalContext
    private let downloads: Tally

    /// A replay reads so many objects ahead, and all replays together so many bytes of batches.
    private static let maxObjects: Int = 128
    private static let maxBytes: Int = 48 << 20
    /// A tier that takes nothing must not hold up a replay whose rest may fit.
    private static let maxTieringMs: Int64 = 60_000

    init(of wal: Uuid, _ members: [Member], _ context: WalContext, _ downloads: Tally) {
        self.wal = wal
        self.members = Dictionary(uniqueKeysWithValues: members.map { ($0.partition.key, $0) })
        self.context = context
        self.downloads = downloads
    }

    private var active: [Member] { members.values.filter(\.isActive) }

    func run() async throws {
        context.runner.preconditionOnQueue()
        let began: Instant = context.runner.now
        do {
            try await emptyLogs()
            try await readObjects()
            try await endSpans()
        } catch let error as ObjectStoreError {
            for member in active { member.error = error }
        }
        context.metrics.replayMs.add(Int(context.runner.now.milliseconds(since: began)))
        for member in members.values {
            precondition(member.partition.stage != .waiting, "a partition is in two replays")
            var outage: Outage = member.partition.outage ?? Outage(since: began)
            if let error = member.error { outage.note(error) }
            member.partition.outage = member.error == nil ? nil : outage
        }
        if let since = members.values.compactMap(\.partition.outage?.since).min() {
            try await context.backOff(
                afterFailures: 1 + Int(context.runner.now.milliseconds(since: since) / 1000))
        }
        for member in members.values where member.partition.stage == .replaying {
            member.partition.stage = .waiting
        }
    }

    /// Makes new logs begin behind the tier; without its producers they would store retried batches twice.
    private func emptyLogs() async throws {
        let new: [Member] = active.filter { $0.partition.replayed == nil }
        let now: Timestamp = context.runner.broker.wallTime
        let calls: [StoreCall<Void>] = new.map(\.partition).map { partition in
            context.beginRead { [context] store in
                let replica: Replica = partition.replica
                let objects = TierObjects(
                    in: context.tierFolder(of: partition.key), of: store)
                let producers: ProducerStates?
                do throws(ObjectStoreError) {
                    producers = try partition.tier.flatMap { pointer throws(ObjectStoreError) in
                        try objects.producers(atEndOf: objects.manifest(pointer))
                    }
                } catch {
                    guard error.isLoss else { throw error }
                    try context.folder.checkHome(in: store)
                    context.log.error(
                        "the tier has lost the producers of a partition, so a retried batch may be stored twice",
                        ["partition": "\(replica.partition)"])
                    producers = nil
                }
                replica.change {
                    try replica.beginReplay(
                        at: partition.tier?.endOffset ?? .zero, producers: producers, now: now)
                }
            }
        }
        for (member, call) in zip(new, calls) {
            switch try await call.outcome(on: context.runner) {
            case .success:
                member.partition.replayed = WalPosition(
                    end: member.partition.tier?.endOffset ?? .zero)
            case .failure(let error): member.error = error
            }
        }
    }

    // MARK: Objects

    /// Reads the objects' indexes, and then of each object the ranges that hold the wanted batches.
    ///
    /// An object mixes all partitions of the former leader, and this broker may have got only some of them. Both kinds of
    /// read run ahead of the appends, which follow the order of the objects.
    private func readObjects() async throws {
        let wanted: Set<Range<Int64>> = Set(active.map(\.objects).filter { !$0.isEmpty })
        guard let first = wanted.map(\.lowerBound).min(), let end = wanted.map(\.upperBound).max()
        else { return }
        let sizes: [Int64: Int] = try await context.call { [context, wal] in
            try context.folder.sizes(of: first..<end, of: wal, in: $0)
        }.get()
        var rest: ArraySlice<Int64> = (first..<end).filter { number in
            wanted.contains { $0.contains(number) }
        }[...]
        var indexes: [(number: Int64, read: IndexRead)] = []
        var batches: [Download] = []
        // Most objects of a WAL have indexes of a similar size.
        var indexBytes: Int = 2048
        var pieceBytes: Int = 0
        defer { count(-batches.reduce(0) { $0 + $1.byteCount }) }
        while members.values.contains(where: \.isActive) {
            while indexes.count < Self.maxObjects, let number = rest.popFirst() {
                indexes.append(
                    (number, readIndex(number, size: sizes[number], expecting: indexBytes)))
            }
            let hasRoom: Bool = batches.count < Self.maxObjects && downloads.value < Self.maxBytes
            if let next = indexes.first, batches.isEmpty || hasRoom && next.read.isDone {
                let found = try await value(of: indexes.removeFirst().read)
                indexBytes = max(indexBytes, found?.index.byteCount ?? 0)
                let download: Download =
                    found.map { readBatches(next.number, $0.index, front: $0.front) }
                    ?? Download(number: next.number)
                count(download.byteCount)
                batches.append(download)
            } else if let next = batches.first {
                if pieceBytes > min(context.room.forReplay, context.limits.maxReplayBytes) {
                    try await tierPiece()
                    pieceBytes = 0
                }
                try await append(next)
                count(-batches.removeFirst().byteCount)
                context.room.take(next.byteCount)
                pieceBytes += next.byteCount
            } else {
                return
            }
        }
    }

    /// Has the tier take what was replayed so far, and removes that from the disk.
    ///
    /// Internal topics keep their records, because their coordinators will load all of them.
    private func tierPiece() async throws {
        var pieces: [(member: Member, end: Offset)] = []
        for member in active where !TopicName.isInternal(member.partition.replica.partition.topic) {
            let replica: Replica = member.partition.replica
            replica.change { pieces.append((member, try replica.tierReplayed())) }
        }
        try await context.runner.wait(during: context.runner.next(Self.maxTieringMs)) {
            pieces.removeAll { member, end in
                let replica: Replica = member.partition.replica
                defer { member.partition.replayedBytes = Int(replica.status.byteCount) }
                return !member.isActive
                    || replica.dropReplayed(before: end, now: context.runner.broker.wallTime)
            }
            return pieces.isEmpty
        }
    }

    private func count(_ byteCount: Int) {
        downloads.add(byteCount)
        context.memory.enter(byteCount)
    }

    /// `size` is nil if the list has lacked the object, which alone does not make it a lost one.
    private func readIndex(_ number: Int64, size: Int?, expecting byteCount: Int) -> IndexRead {
        context.beginRead { [folder = context.folder, wal] store in
            try WalIndex.read(
                number, of: wal, size: size ?? store.size(of: folder.key(number, of: wal)),
                expectedBytes: byteCount, in: folder, store)
        }
    }

    private func readBatches(_ number: Int64, _ index: WalIndex, front: [UInt8]) -> Download {
        let key: String = context.folder.key(number, of: wal)
        let places: [Range<Int>] = entries(of: index, in: number).filter {
            $0.offsets.upperBound > $1.end
        }.map(\.0.place)
        let parts = places.joinedForDownload().map { place in
            let range: Range<Int> =
                index.byteCount + place.lowerBound..<index.byteCount + place.upperBound
            // The read of the index may have brought these batches already.
            let known: [UInt8]? = range.upperBound <= front.count ? Array(front[range]) : nil
            return (
                place,
                known.map { StoreCall(.success($0)) }
                    ?? context.beginRead { try $0.read(key, in: range) }
            )
        }
        return Download(number: number, index: index, parts: parts)
    }

    /// Waits for a read, and repeats it for as long as a member needs it; nil if its object is lost.
    private func value<Value>(of first: StoreCall<Value>) async throws -> Value? {
        var read: StoreCall<Value> = first
        var outage: Outage = Outage(since: context.runner.now)
        for failures in 0... {
            switch try await read.outcome(on: context.runner) {
            case .failure(let error) where !error.isLoss:
                guard !active.isEmpty else { throw error }
                outage.note(error)
                for member in active { member.partition.outage = outage }
                // One of thousands of reads often fails, and its first repetition needs no pause.
                if failures > 0 { try await context.backOff(afterFailures: failures) }
                read = read.repeated()
            case let outcome:
                for member in failures > 0 ? active : [] { member.partition.outage = nil }
                return try? outcome.get()
            }
        }
        return nil
    }

    /// Returns the entries of an object that belong to the members' spans.
    private func entries(of index: WalIndex, in number: Int64) -> [(WalIndex.Entry, Member)] {
        index.entries.compactMap { entry in
            guard
                let member = members[
                    PartitionKey(topic: entry.topicID, partition: entry.partition)],
                member.isActive,
                member.objects.contains(number),
                member.partition.spans.first?.epoch == entry.leaderEpoch
            else { return nil }
            return (entry, member)
        }
    }

    private func append(_ download: Download) async throws {
        var parts: [(place: Range<Int>, bytes: [UInt8])] = []
        for (place, read) in download.parts {
            if let bytes = try await value(of: read) { parts.append((place, bytes)) }
        }
        // The writer shares this queue.
        if download.byteCount > 256 << 10 { try await context.runner.yield() }
        context.runner.preconditionOnQueue()
        let number: Int64 = download.number
        guard let index = download.index else {
            for member in active where member.objects.contains(number) {
                member.doubt = member.doubt ?? number
            }
            return
        }
        let now: Timestamp = context.runner.broker.wallTime
        for (entry, member) in entries(of: index, in: number) {
            var batches: ArraySlice<UInt8> = []
            if entry.offsets.upperBound > member.end {
                if let (place, bytes) = parts.first(where: {
                    $0.place.contains(entry.place.lowerBound)
                }) {
                    batches = bytes.dropFirst(entry.place.lowerBound - place.lowerBound).prefix(
                        entry.place.count)
                }
                let checksum: UInt32 = CRC32C.checksum(unsafe batches.span.bytes)
                guard entry.offsets.lowerBound <= member.end, checksum == entry.checksum else {
                    member.doubt = member.doubt ?? number
                    continue
                }
                member.partition.replayed?.end = entry.offsets.upperBound
                member.partition.replayedBytes += batches.count
            }
            // This entry joins the log, so the lost objects before it had no records that the log lacks.
            member.doubt = nil
            let replica: Replica = member.partition.replica
            replica.change { try replica.replay(batches, logStart: entry.logStart, now: now) }
        }
    }

    // MARK: The end

    private func endSpans() async throws {
        // A wrong store lacks everything, which is no loss.
        if active.contains(where: { $0.doubt != nil }) {
            try await context.call(context.folder.checkHome).get()
        }
        var complete: [Member] = []
        for member in active {
            let partition: LedPartition = member.partition
            if let number = member.doubt {
                partition.lostObject = .init(number, in: partition.spans[0].epoch)
                continue
            }
            partition.spans = Array(partition.spans.dropFirst())
            if partition.spans.isEmpty { complete.append(member) }
        }
        try await context.runner.wait(during: context.runner.now..<Instant.distantFuture) {
            complete.removeAll { !$0.isActive || lead($0) }
            return complete.isEmpty
        }
    }

    /// Lets a partition lead; returns false while the tier's records are being downloaded for its coordinator.
    private func lead(_ member: Member) -> Bool {
        context.runner.preconditionOnQueue()
        precondition(
            member.partition.spans.isEmpty && member.doubt == nil,
            "a partition leads before its replay is complete")
        let partition: LedPartition = member.partition
        let replica: Replica = partition.replica
        do throws(ReplicaError) {
            if TopicName.isInternal(replica.partition.topic) { try replica.preloadTier() }
        } catch {
            guard case .tier(let reason) = error else { return false }
            member.error = .unavailable("the tier does not give \(replica.partition): \(reason)")
            checkTier(of: partition)
            return true
        }
        replica.change {
            guard let position = try replica.endReplay() else { return }
            partition.replayed = position
            partition.packed = position
            partition.stage = .leading
        }
        return true
    }

    /// Leaves a lost object of the tier to the operator, whose unclean election gives up all tiered records.
    private func checkTier(of partition: LedPartition) {
        let path: String = context.tierFolder(of: partition.key).path
        guard let end = partition.tier?.endOffset,
            context.alerts.all(of: .lostObjects).contains(where: { $0.subject.hasPrefix(path) })
        else { return }
        guard partition.acceptsLoss else {
            return partition.lostObject = .init(
                DisklessImage.LostObject.inTier, in: partition.epoch)
        }
        let replica: Replica = partition.replica
        _ = replica.takePreloaded()
        replica.change {
            try replica.replay([], logStart: end, now: context.runner.broker.wallTime)
        }
    }
}

extension Replica {
    /// Changes the cache, and takes it out of service after any error; the next epoch gets a new one.
    fileprivate func change(_ body: () throws -> Void) {
        do { try body() } catch { fail(error as? LogError ?? .outOfService) }
    }
}
