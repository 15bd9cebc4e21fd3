import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import LogFixtures

/// ST11, ST15.
@Suite struct PartitionLogRetentionTests {
    private let hour: Int64 = 3_600_000

    /// Applies retention as a broker does: again and again, with syncs between.
    private func retain(_ test: TestLog, highWatermark: Offset? = nil) throws {
        for _ in 0..<3 {
            try test.sync()
            try test.retain(highWatermark: highWatermark)
        }
    }

    private func filled(
        ages: [Int64], _ configure: (inout TopicConfiguration) -> Void
    ) throws -> TestLog {
        let test = try TestLog {
            $0.segmentBytes = 600
            configure(&$0)
        }
        for age in ages { try test.append(bytes: 300, at: test.now.rawValue - age * hour) }
        return test
    }

    @Test func `segments whose latest record is too old go, up to the first that is not`() throws {
        let test = try filled(ages: [5, 5, 1, 5, 1]) { $0.retentionMs = 2 * 3_600_000 }
        try retain(test)
        #expect(test.log.startOffset.rawValue == 2)
        #expect(try test.batches() == [2, 3, 4])
        #expect(try test.log.brokenInvariants() == [])
    }

    @Test func `records without a time are as old as their file, as in Kafka`() throws {
        let test = try TestLog {
            $0.segmentBytes = 600
            $0.retentionMs = 5000
        }
        for _ in 0..<3 {
            test.disk.tell(test.now)
            try test.append(bytes: 300, at: -1)
            test.now = Timestamp(rawValue: test.now.rawValue + 2000)
        }
        try retain(test)
        #expect(test.log.startOffset.rawValue == 1)
        test.now = Timestamp(rawValue: test.now.rawValue + 4000)
        try retain(test)
        #expect(test.log.startOffset.rawValue == 3)
        #expect(test.log.size == 0)
    }

    @Test func `with LogAppendTime the producer's clock keeps nothing`() throws {
        let test = try TestLog {
            $0.messageTimestampType = .logAppendTime
            $0.segmentMs = 2000
            $0.retentionMs = 4000
        }
        for _ in 0..<12 {
            try test.append(at: 1000)
            test.now = Timestamp(rawValue: test.now.rawValue + 1000)
            try retain(test)
        }
        #expect(test.log.startOffset.rawValue > 4)
        #expect(test.log.segmentCount > 1)
    }

    @Test func `retention.bytes=0 keeps nothing that is committed`() throws {
        let test = try filled(ages: [0, 0, 0]) { $0.retentionBytes = 0 }
        try retain(test)
        #expect(test.log.startOffset.rawValue == 3)
        #expect(test.log.size == 0)
    }

    @Test func `under the log's lock no file is opened, and few segments go at a time`() throws {
        let test = try filled(ages: [Int64](repeating: 5, count: 40) + [0]) {
            $0.retentionMs = 1000
        }
        try test.sync()
        try test.reopen(RecoveryPlan(isClean: true, recoveryPoint: test.log.endOffset))
        let expired = try test.log.view().expired(after: 1000, now: test.now)
        test.disk.refuse(Refusal(of: [.open, .read], with: .inputOutput))
        var starts: [Int64] = []
        var progress = RetentionProgress.hasMore
        while case .hasMore = progress {
            progress = try test.log.applyRetention(
                now: test.now, highWatermark: test.log.endOffset, expired: expired)
            starts.append(test.log.startOffset.rawValue)
        }
        #expect(starts == [16, 32, 40])
    }

    @Test func `a damaged batch does not make the young ones behind it old`() throws {
        let test = try TestLog {
            $0.segmentBytes = 600
            $0.retentionMs = 2 * 3_600_000
        }
        test.disk.tell(test.now)
        while test.log.segmentCount < 2 {
            let isFirst = test.log.endOffset == .zero
            try test.append(at: test.now.rawValue - (isFirst ? 5 * hour : 0))
        }
        try test.sync()
        let end = test.log.endOffset
        let path = "\(test.directory)/00000000000000000000.log"
        // All batches have the same size, and the last one is in the next segment.
        let size = try #require(test.disk.files[path]?.count) / Int(end.rawValue - 1)
        test.disk.corrupt(path) { $0[size + 9] ^= 1 }
        try test.reopen(RecoveryPlan(isClean: true, recoveryPoint: end))
        try retain(test)
        #expect(test.log.startOffset == .zero)
    }

    /// A later log in this directory gives its files the same names.
    @Test func `nobody opens a file of a log that is gone, also where retention had renamed it`()
        throws
    {
        let test = try filled(ages: [5, 5, 0]) { $0.retentionMs = 1000 }
        try test.sync()
        let log = try PartitionLog(
            opening: test.directory, in: OpenFiles(on: test.disk, limit: 1),
            configuration: test.configuration,
            recovery: RecoveryPlan(isClean: true, recoveryPoint: test.log.endOffset), now: test.now)
        let view = log.view()
        _ = try log.applyRetention(
            now: test.now, highWatermark: log.endOffset,
            expired: view.expired(after: 1000, now: test.now))
        log.abandon()
        #expect(test.disk.files.keys.contains { $0.hasSuffix("0.log.deleted") })
        #expect(throws: LogError.disk(.noSuchFile)) {
            try view.read(from: .zero, upTo: view.endOffset, maxBytes: 1, wholeFirstBatch: true)
        }
    }

    @Test func `an old record beside a young one stays`() throws {
        let test = try TestLog { $0.retentionMs = 1000 }
        try test.append(at: test.now.rawValue - 5000)
        try test.append()
        try retain(test)
        #expect(test.log.startOffset == .zero)
    }

    @Test func `when all records are too old the log is empty and goes on at its end`() throws {
        let test = try filled(ages: [5, 5, 5]) { $0.retentionMs = 2 * 3_600_000 }
        try retain(test)
        #expect(test.log.startOffset.rawValue == 3)
        #expect(test.log.size == 0)
        #expect(try test.append().baseOffset.rawValue == 3)
        try test.reopen()
        #expect(test.log.startOffset.rawValue == 3)
        #expect(test.log.endOffset.rawValue == 4)
    }

    @Test func `an active segment that took the place of all others is on the disk before they go`()
        throws
    {
        let test = try filled(ages: [5, 5]) { $0.retentionMs = 2 * 3_600_000 }
        try test.sync()
        for _ in 0..<3 {
            try test.retain()
        }
        // The first one made room for the new segment; behind the last there is only that.
        #expect(test.log.startOffset.rawValue == 1)
        #expect(try test.batches() == [1])
        #expect(test.log.isDirty)
        try retain(test)
        #expect(test.log.startOffset.rawValue == 2)
    }

    @Test func `without a limit nothing goes, nor what lies above the high watermark`() throws {
        let kept = try filled(ages: [5000, 5000, 5000]) { $0.retentionMs = -1 }
        try retain(kept)
        #expect(kept.log.startOffset == .zero)
        let test = try filled(ages: [5, 5, 5, 5]) { $0.retentionMs = 1000 }
        try retain(test, highWatermark: Offset(rawValue: 2))
        #expect(test.log.startOffset.rawValue == 2)
    }

    @Test func `the oldest segments go while the rest is not smaller than the limit`() throws {
        let test = try filled(ages: [0, 0, 0, 0, 0]) { $0.retentionBytes = 800 }
        let one = test.log.size / 5
        #expect(one > 300)
        #expect(one < 400)
        try retain(test)
        #expect(test.log.startOffset.rawValue == 2)
        #expect(test.log.size == 3 * one)
    }

    @Test func `a compacted log loses only what lies below its start`() throws {
        let test = try filled(ages: [5, 5, 5, 0]) {
            $0.cleanupPolicy = .compact
            $0.retentionMs = 1000
            $0.retentionBytes = 0
        }
        try retain(test)
        #expect(test.log.startOffset == .zero)
        try test.log.raiseStart(to: Offset(rawValue: 2))
        try retain(test)
        #expect(test.log.segmentCount == 2)
    }

    @Test func `the start goes up at once, and never down`() throws {
        let test = try filled(ages: [0, 0, 0, 0]) { _ in }
        try test.log.raiseStart(to: Offset(rawValue: 3))
        try test.log.raiseStart(to: Offset(rawValue: 1))
        #expect(test.log.startOffset.rawValue == 3)
        #expect(throws: LogError.self) { try test.log.raiseStart(to: Offset(rawValue: 5)) }
        try retain(test)
        #expect(test.log.segmentCount == 1)
        #expect(try test.batches() == [3])
        #expect(test.log.epochs.entries.map(\.startOffset.rawValue) == [3])
    }

    @Test func `files of segments that are gone keep their bytes for a while, for their readers`()
        throws
    {
        let test = try filled(ages: [5, 5, 0]) { $0.retentionMs = 1000 }
        let view = test.log.view()
        try retain(test)
        #expect(test.log.startOffset.rawValue == 2)
        let slice = try #require(
            try view.read(
                from: .zero, upTo: view.endOffset, maxBytes: 1 << 20, wholeFirstBatch: true))
        #expect(test.log.takeExpiredFiles(now: test.now) == [])
        test.now = Timestamp(rawValue: test.now.rawValue + 60_000)
        let files = test.log.takeExpiredFiles(now: test.now)
        #expect(files.count == 6)
        for file in files { try test.disk.remove(file) }
        #expect(try headers(of: slice).first?.baseOffset == .zero)
        #expect(try test.names().allSatisfy { !$0.hasSuffix(".deleted") })
    }

    @Test func `a clock that is set back keeps removed files no longer than the delay from then`()
        throws
    {
        let test = try filled(ages: [5, 5, 0]) { $0.retentionMs = 1000 }
        try retain(test)
        test.now = Timestamp(rawValue: test.now.rawValue - 10 * 365 * 24 * hour)
        #expect(test.log.takeExpiredFiles(now: test.now) == [])
        test.now = Timestamp(rawValue: test.now.rawValue + 60_000)
        #expect(test.log.takeExpiredFiles(now: test.now).count == 6)
    }

    @Test(arguments: 0..<9)
    func `where a longer name finds no room the log goes on, and the next look too (ST4)`(
        renamed: Int
    ) throws {
        let test = try filled(ages: [5, 5, 5, 0]) { $0.retentionMs = 1000 }
        try test.sync()
        test.disk.refuse(Refusal(of: [.rename], with: .noSpace, passing: renamed))
        #expect(throws: LogError.full) {
            try test.retain()
        }
        test.disk.heal()
        #expect(try test.append().baseOffset.rawValue == 4)
        #expect(try test.log.brokenInvariants() == [])
        test.now = Timestamp(rawValue: test.now.rawValue + 60_000)
        for file in test.log.takeExpiredFiles(now: test.now) { try test.disk.remove(file) }
        #expect(try test.log.brokenInvariants() == [])
        test.log.configuration.retentionMs = 100_000
        try retain(test)
        test.now = Timestamp(rawValue: test.now.rawValue + 60_000)
        for file in test.log.takeExpiredFiles(now: test.now) { try test.disk.remove(file) }
        #expect(try test.names().filter { $0.contains(".log") } == ["00000000000000000003.log"])
        #expect(try test.names().allSatisfy { !$0.hasSuffix(".deleted") })
    }

    @Test func `on a full disk too, all that is too old goes`() throws {
        let test = try filled(ages: [5, 5, 5]) { $0.retentionMs = 1000 }
        try test.sync()
        let space = try test.disk.space()
        test.disk.limit(to: Int(space.total - space.available))
        for _ in 0..<3 {
            _ = try? test.retain()
            test.now = Timestamp(rawValue: test.now.rawValue + 60_000)
            for file in test.log.takeExpiredFiles(now: test.now) { try test.disk.remove(file) }
            try test.sync()
        }
        #expect(test.log.startOffset.rawValue == 3)
        #expect(test.log.size == 0)
        #expect(try test.log.brokenInvariants() == [])
    }

    @Test func `retention leaves no hole, wherever a crash comes`() throws {
        for call in 0..<12 {
            let test = try filled(ages: [5, 5, 5, 5, 0]) { $0.retentionMs = 1000 }
            try test.sync()
            test.disk.refuse(Refusal(of: [.rename], with: .inputOutput, passing: call))
            _ = try? test.retain()
            test.disk.heal()
            try test.reopen()
            #expect(test.log.endOffset.rawValue == 5)
            #expect(try test.log.brokenInvariants() == [])
        }
    }
}
