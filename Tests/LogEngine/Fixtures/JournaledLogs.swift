import Bytes
import Configuration
import KafkaProtocol
import LogEngine
import SimulationCore
import StorageSimulation
import Syscalls

/// Logs that share a journal on a simulated disk; the test's thread runs their queue.
final class JournaledLogs {
    /// A log as the queue knows it.
    final class Member: Syncable, @unchecked Sendable {
        let syncTicket: SyncQueue.Ticket = SyncQueue.Ticket()
        let log: PartitionLog
        var failure: Errno?

        init(_ log: PartitionLog) { self.log = log }

        func takeSyncWork() -> SyncWork? { log.takeSyncWork() }

        func synced(_ result: SyncResult) {
            failure = result.failure
            if failure == nil { _ = log.synced(result.work) }
        }
    }

    static let now = Timestamp(rawValue: 1_700_000_000_000)

    let disk: SimulatedDisk
    private var limits = Journal.Limits()
    private var starts: UInt64 = 0
    private var time = Instant(nanoseconds: 0)
    private(set) var journal: Journal
    private(set) var queue: SyncQueue
    var members: [Member] = []

    /// So many logs with one record each, whose next syncs go through the journal unless the limits say otherwise.
    init(_ count: Int, seed: UInt64 = 1, _ limit: (inout Journal.Limits) -> Void = { _ in }) throws
    {
        disk = SimulatedDisk(seed: seed)
        limits.fileBytes = 16 << 10
        limits.smallSyncs = 0
        limit(&limits)
        let properties = MetaProperties(
            nodeID: 1, clusterID: "c", directoryID: Uuid(high: 1, low: 1))
        try CheckpointFile.replace(
            MetaProperties.fileName, with: Array(properties.text.utf8), on: disk)
        journal = try Journal(recovering: disk, limits: limits, random: SeededGenerator(seed: 0))
        queue = SyncQueue(disk: disk, journals: [journal])
        members = try (0..<count).map { Member(try open($0)) }
        try appendToAll()
    }

    func open(_ index: Int, recoveryPoint: Int64 = 0, promised: Int64 = 0) throws(LogError)
        -> PartitionLog
    {
        try PartitionLog(
            opening: "orders-\(index)", in: OpenFiles(on: disk, journal: journal),
            topicID: Uuid(high: 1, low: 2), configuration: TopicConfiguration(),
            recovery: RecoveryPlan(
                recoveryPoint: Offset(rawValue: recoveryPoint),
                promised: Offset(rawValue: max(recoveryPoint, promised))),
            now: Self.now)
    }

    /// Appends a record whose value has so many bytes, and queues the log.
    func append(to index: Int, bytes count: Int = 50, policy: WritePolicy = .immediate) throws {
        var bytes = TestBatch(bytes: count).bytes
        var span = bytes.mutableSpan
        var raw = unsafe span.mutableBytes
        guard let header = RecordBatchHeader(raw.bytes) else { fatalError("no batch") }
        _ = try members[index].log.append(
            &raw, batchAt: 0..<raw.byteCount, header: header, leaderEpoch: LeaderEpoch(rawValue: 0),
            now: Self.now, policy: policy)
        queue.add(members[index])
    }

    /// Appends a record to each log and runs a round, so many times.
    func appendToAll(rounds: Int = 1) throws {
        for _ in 0..<rounds {
            for index in members.indices { try append(to: index) }
            queue.runRound()
        }
    }

    /// Lets so much time pass that the journal is idle, and runs its background work.
    func rest() { pass(6_000, times: 2) }

    /// Tells the time after so many milliseconds, so many times, and runs the background work.
    func pass(_ milliseconds: Int64, times: Int = 1) {
        for _ in 0..<times {
            time = time.advanced(byMilliseconds: milliseconds)
            queue.tick(now: time)
        }
        while queue.runRound() {}
    }

    /// Stops the machine, and replays the journal; `meanwhile` is called before that.
    func crash(_ kind: CrashKind, meanwhile: () throws -> Void = {}) throws {
        disk.crash(kind)
        disk.restart()
        try meanwhile()
        starts += 1
        journal = try Journal(
            recovering: disk, limits: limits, random: SeededGenerator(seed: starts))
        queue = SyncQueue(disk: disk, journals: [journal])
    }

    /// Opens all logs again, and returns where they end.
    func reopen() throws -> [Int64] {
        members = try members.indices.map { Member(try open($0)) }
        return members.map(\.log.endOffset.rawValue)
    }

    /// The sizes of the journal's files.
    var fileSizes: [Int] {
        disk.files.filter { $0.key.hasPrefix("strom.journal.") }.map(\.value.count)
    }

    var hasRaisedFormat: Bool {
        get throws { try MetaProperties.load(from: disk)?.hasJournal == true }
    }

    static func segment(_ index: Int) -> String { "orders-\(index)/00000000000000000000.log" }
}
