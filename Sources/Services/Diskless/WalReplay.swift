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
/// It reads each index once, and downloads only the batches that the logs lack. A partition leads after its last span.
/// After an error it waits for the next replay, which skips what the log has by then.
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

    /// An object, and the part of it that the members need.
    private struct Download: Sendable {
        let number: Int64
        /// Nil if the object is lost.
        var index: WalIndex?
        var front: [UInt8] = []
        /// The positions, counted from the end of the index.
        var place: Range<Int> = 0..<0
    }

    private let wal: Uuid
    private let members: [PartitionKey: Member]
    private let context: WalContext
    private let downloads: Semaphore

    /// So many indexes, or so many bytes of batches, are downloaded side by side.
    private static let maxIndexes: Int = 128
    private static let maxBytes: Int = 48 << 20

    init(of wal: Uuid, _ members: [Member], _ context: WalContext, _ downloads: Semaphore) {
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
        let outcomes = try await context.map(new.map(\.partition)) { [context] partition, store in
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
                try context.checkHome(in: store)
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
        for (member, outcome) in zip(new, outcomes) {
            switch outcome {
            case .success:
                member.partition.replayed = WalPosition(
                    end: member.partition.tier?.endOffset ?? .zero)
            case .failure(let error): member.error = error
            }
        }
    }

    // MARK: Objects

    /// Reads the indexes of some objects, and then of each the one range that holds the wanted batches.
    ///
    /// An object mixes all partitions of the former leader, and this broker may have got only some of them. Downloads run
    /// side by side, but their batches are appended in the order of the objects.
    private func readObjects() async throws {
        guard let first = active.map(\.objects.lowerBound).min(),
            let end = active.map(\.objects.upperBound).max(), first < end
        else { return }
        let sizes: [Int64: Int] = try await context.call { [context, wal] in
            try context.folder.sizes(of: first..<end, of: wal, in: $0)
        }.get()
        for start in stride(from: first, to: end, by: Self.maxIndexes) {
            let wanted: Set<Range<Int64>> = Set(active.map(\.objects))
            let numbers: [Int64] = (start..<end).prefix(Self.maxIndexes).filter { number in
                wanted.contains { $0.contains(number) }
            }
            var rest: [Download] = try await readIndexes(numbers, sizes)
            while !rest.isEmpty {
                var byteCount: Int = 0
                let next: [Download] = rest.prefix { download in
                    guard byteCount < Self.maxBytes else { return false }
                    byteCount += download.place.count
                    return true
                }
                rest.removeFirst(next.count)
                try await downloads.withPermit {
                    context.memory.enter(byteCount)
                    defer { context.memory.enter(-byteCount) }
                    try await readBatches(next)
                }
            }
        }
    }

    private func readIndexes(_ numbers: [Int64], _ sizes: [Int64: Int]) async throws -> [Download] {
        let outcomes = try await context.map(numbers) { [context, wal] number, store in
            try Self.unlessLost {
                try WalIndex.read(
                    number, of: wal, size: sizes[number] ?? 0, in: context.folder, store)
            }
        }
        return try zip(numbers, outcomes).map { number, outcome in
            guard let (index, front) = try outcome.get() else { return Download(number: number) }
            let places: [Range<Int>] = entries(of: index, in: number).filter {
                $0.offsets.upperBound > $1.end
            }.map(\.0.place)
            return Download(
                number: number, index: index, front: front,
                place: (places.first?.lowerBound ?? 0)..<(places.last?.upperBound ?? 0))
        }
    }

    private func readBatches(_ all: [Download]) async throws {
        let outcomes = try await context.map(all) { [context, wal] download, store -> [UInt8]? in
            guard let start = download.index?.byteCount, !download.place.isEmpty else { return nil }
            let range: Range<Int> =
                start + download.place.lowerBound..<start + download.place.upperBound
            // The read of the index may have brought these batches already.
            guard range.upperBound > download.front.count else {
                return Array(download.front[range])
            }
            return try Self.unlessLost {
                try store.read(context.folder.key(download.number, of: wal), in: range)
            }
        }
        for (download, outcome) in zip(all, outcomes) {
            append(download, try outcome.get())
            // The writer shares this queue.
            if download.place.count > 1 << 20 { try await context.runner.yield() }
        }
    }

    /// Returns nil for a lost object; other errors get two more attempts, because one of thousands of reads often fails.
    private static func unlessLost<Value>(attempts: Int = 3, _ read: () throws -> Value) throws
        -> Value?
    {
        do {
            return try read()
        } catch let error as ObjectStoreError {
            guard !error.isLoss else { return nil }
            guard attempts > 1 else { throw error }
            return try unlessLost(attempts: attempts - 1, read)
        }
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

    private func append(_ download: Download, _ bytes: [UInt8]?) {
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
                batches =
                    bytes?.dropFirst(entry.place.lowerBound - download.place.lowerBound).prefix(
                        entry.place.count) ?? []
                let checksum: UInt32 = CRC32C.checksum(unsafe batches.span.bytes)
                guard entry.offsets.lowerBound <= member.end, checksum == entry.checksum else {
                    member.doubt = member.doubt ?? number
                    continue
                }
                member.partition.replayed?.end = entry.offsets.upperBound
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
            try await context.call(context.checkHome).get()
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
