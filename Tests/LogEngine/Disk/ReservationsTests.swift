import Bytes
import Configuration
import KafkaProtocol
import StorageSimulation
import Syscalls
import Testing

@testable import LogEngine
@testable import LogFixtures

struct ReservationsTests {
    /// Logs of one disk.
    private struct Logs {
        let disk = SimulatedDisk(seed: 1)
        let files: OpenFiles
        private let batch = TestBatch(bytes: 300_000).bytes

        init() { files = OpenFiles(on: disk) }

        /// A log of 1.5 MB, which has reserved a megabyte if it may.
        func filled(_ name: String, preallocate: Bool = false) throws -> PartitionLog {
            var configuration = TopicConfiguration()
            configuration.preallocate = preallocate
            configuration.segmentBytes = 8 << 20
            let log = try PartitionLog(
                opening: name, in: files, configuration: configuration, now: JournaledLogs.now)
            for _ in 0..<5 { try append(to: log) }
            return log
        }

        func append(to log: PartitionLog) throws(LogError) {
            var bytes = batch
            var span = bytes.mutableSpan
            var raw = unsafe span.mutableBytes
            guard let header = RecordBatchHeader(raw.bytes) else { fatalError("no batch") }
            _ = try log.append(
                &raw, batchAt: 0..<raw.byteCount, header: header,
                leaderEpoch: LeaderEpoch(rawValue: 0), now: JournaledLogs.now)
        }
    }

    @Test(arguments: [false, true])
    func `ST4 A write gets the room of other logs before it is refused`(preallocate: Bool) throws {
        let logs = Logs()
        let idle = try (0..<3).map { try logs.filled("idle-\($0)", preallocate: preallocate) }
        let busy = try logs.filled("busy-0")
        let capacity = logs.disk.used
        logs.disk.limit(to: capacity)
        while (try? logs.append(to: busy)) != nil {}
        #expect(idle.reduce(busy.size) { $0 + $1.size } > capacity - 350_000)
        for log in idle {
            #expect(logs.disk.files["\(log.directory)/00000000000000000000.log"]?.count == log.size)
            #expect(log.findRoomTakenBack())
        }
    }

    @Test func `Nothing is reserved when room is short`() throws {
        let logs = Logs()
        logs.disk.limit(to: 5 << 20)
        let log = try logs.filled("a-0")
        #expect(logs.disk.maxReserved == 0)
        #expect(log.size > 1 << 20)
    }

    @Test func `A disk that something else fills gets the room back`() throws {
        let logs = Logs()
        let log = try logs.filled("a-0")
        logs.files.reservations.takeBackIfShort()
        #expect(logs.disk.maxReserved > 500_000)
        logs.disk.limit(to: logs.disk.used + 1_000_000)
        logs.files.reservations.takeBackIfShort()
        #expect(logs.disk.maxReserved == 0)
        try logs.append(to: log)
    }

    @Test(arguments: [false, true])
    func `An idle log gives back what its topic has not asked for`(preallocate: Bool) throws {
        let logs = Logs()
        let log = try logs.filled("a-0", preallocate: preallocate)
        _ = log.takeCheckpoint()
        #expect(logs.disk.maxReserved > 500_000)
        _ = log.takeCheckpoint()
        try logs.append(to: log)
        #expect((logs.disk.maxReserved > 0) == preallocate)
    }
}
