import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterGroups
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import ClusterTransactions
@testable import ClusterFixtures

@Suite struct TaskSchedulerTests {
    @Test(arguments: [false, true])
    func `a producer that was silent for too long is forgotten at the next look`(
        isChangedWhileRunning: Bool
    ) throws {
        let world = try BrokerWorld { configuration in
            if !isChangedWhileRunning { configuration.transactions.producerExpirationMs = 10_000 }
            configuration.transactions.producerExpirationCheckIntervalMs = 500
        }
        if isChangedWhileRunning {
            let change = ConfigChange("producer.id.expiration.ms", .set, "10000")
            _ = try world.broker.controller.incrementalAlterConfigs(
                [ResourceChange(.allBrokers, [change])], now: world.now)
        }
        try world.create("t")
        let replica = try world.replica("t")
        func tick(_ seconds: Int64) {
            world.wall += 1000 * seconds
            world.broker.scheduler.tick(
                now: Instant(nanoseconds: world.wall * 1_000_000), wallTime: world.now)
        }
        func write(sequence: Int32) throws {
            try world.append(["a"], to: replica, acks: 1, sequence: sequence)
        }
        tick(0)
        try write(sequence: 0)
        tick(9)
        #expect(throws: ReplicaError.self) { try write(sequence: 50) }
        tick(2)
        try write(sequence: 50)
    }

    @Test func `expired records in the only segment go with the check that finds them`() throws {
        let world = try BrokerWorld {
            $0.logs.initialTaskDelayMs = 1000
            $0.logs.retentionCheckIntervalMs = 300_000
        }
        try world.create("t", configs: [("retention.ms", "5000")])
        let replica = try world.replica("t")
        try world.append(["a", "b"], to: replica)
        world.settle()
        func tick(milliseconds: Int64) {
            world.wall += milliseconds
            world.broker.scheduler.tick(
                now: Instant(nanoseconds: world.wall * 1_000_000), wallTime: world.now)
            world.settle()
        }
        tick(milliseconds: 0)
        tick(milliseconds: 6000)
        tick(milliseconds: 200)
        #expect(replica.status.startOffset.rawValue == 2)
    }

    @Test(arguments: [(interval: 0 as Int64, snapshots: 0), (interval: 1, snapshots: 1)])
    func `a snapshot interval of 0 is never`(interval: Int64, snapshots: Int) throws {
        let world = try BrokerWorld { $0.metadataLog.maxSnapshotIntervalMs = interval }
        try world.create("t")
        for second in 1...3 as ClosedRange<Int64> {
            world.broker.scheduler.tick(
                now: Instant(nanoseconds: second * 1_000_000_000), wallTime: world.now)
        }
        let written = world.disk.files.keys.filter { $0.hasSuffix(".checkpoint") }
        #expect(written.count == snapshots)
    }

    @Test func `a topic that is made anew begins at zero, whatever was deleted of the one before`()
        throws
    {
        let world = try BrokerWorld()
        try world.create("t")
        try world.append(["a", "b", "c"], to: world.replica("t"))
        world.settle()
        _ = try world.broker.checkpoints.deleteRecords(
            of: world.replica("t"), before: Offset(rawValue: 2))
        world.broker.scheduler.tick(now: Instant(nanoseconds: 1), wallTime: world.now)
        _ = try world.broker.controller.deleteTopics([.init(name: "t")], now: world.now)
        world.settle()
        world.broker.scheduler.tick(now: Instant(nanoseconds: 2), wallTime: world.now)
        try world.create("t")
        try world.append(["d", "e", "f"], to: world.replica("t"))
        world.settle()
        try world.restart()
        let values = try world.values(in: world.replica("t"))
        #expect(values == ["d", "e", "f"])
    }

    /// Ends the machine at each change of the disk while the log of a topic that was deleted is removed,
    /// and the one after it has lost records.
    @Test(arguments: [CrashKind.kill, .powerLoss])
    func `deleted records stay deleted, also beside a deleted topic of the same name`(
        kind: CrashKind
    ) throws {
        var changes = 0
        var isCutShort = true
        while isCutShort {
            changes += 1
            let world = try BrokerWorld(seed: UInt64(changes))
            try world.create("t")
            try world.append(["a"], to: world.replica("t"))
            world.settle()
            _ = try world.broker.controller.deleteTopics([.init(name: "t")], now: world.now)
            world.settle()
            try world.create("t")
            let replica = try world.replica("t")
            for value in ["b", "c"] { try world.append([value], to: replica) }
            world.settle()
            let start = try world.broker.checkpoints.deleteRecords(
                of: replica, before: Offset(rawValue: 1))
            world.disk.crash(kind, after: changes)
            for round in 1...2 as ClosedRange<Int64> {
                world.broker.scheduler.tick(now: Instant(nanoseconds: round), wallTime: world.now)
            }
            isCutShort = world.disk.isDown
            let isTold = replica.isStartDurable(at: start)
            #expect(isTold || isCutShort)
            world.disk.disarm()
            try world.crash(kind)
            let found = try world.replica("t").status.startOffset
            #expect(found == start || !isTold, "after \(changes) changes")
        }
    }

    @Test func `a clock that jumps ahead by years makes no offset old, and no transactional id`()
        throws
    {
        let world = try CoordinatedWorld(initialDelayMs: -1) {
            $0.transactions.idExpirationCheckIntervalMs = 1000
        }
        let broker = world.broker.broker
        _ = try broker.topicCreator.createAutomatically(
            TopicName.transactionState, now: world.broker.now)
        world.pass(milliseconds: 1000)
        let transactions = try broker.transactions.partition(of: "x", in: broker.image)
        _ = try transactions.initProducer(
            of: "x", timeoutMs: 1000, expected: nil,
            nextProducerID: { broker.producerIDs.nextProducerID(now: world.broker.now) },
            now: world.broker.now)
        try world.commit(5)
        world.broker.wall += 10 * 365 * 86_400_000
        world.pass(milliseconds: 600_000)
        #expect(try world.fetched().number == 5)
        #expect(try transactions.describe("x").state == .empty)
        world.pass(milliseconds: 86_400_000)
        #expect(try world.fetched().number == nil, "after a day it is believed")
    }

    /// As on a machine without a battery, until it has asked the network for the time.
    @Test func `offsets of a time when the clock was years behind outlive its correction`()
        throws
    {
        let world = try CoordinatedWorld(initialDelayMs: -1)
        let error: Int64 = 50 * 365 * 86_400_000
        world.pass(milliseconds: 1000)
        world.broker.wall -= error
        world.pass(milliseconds: 1000)
        try world.commit(5)
        world.broker.wall += error
        world.pass(milliseconds: 600_000)
        #expect(try world.fetched().number == 5)
        world.pass(milliseconds: 86_400_000)
        #expect(try world.fetched().number == nil, "in a day a group commits again")
    }

    @Test func `after a pause no session ends before the loops could read their sockets`() throws {
        let world = try CoordinatedWorld(initialDelayMs: -1)
        func count() throws -> Int? { try world.partition.classicGroup("g")?.members.count }
        _ = try world.wait("a")
        #expect(world.broker.broker.scheduler.wait(in: .coordination, now: world.clock))
        world.pass(milliseconds: 12_000)
        #expect(try count() == 1)
        world.pass(milliseconds: 200)
        #expect(try count() == 0)
    }

    @Test func `a pause that begins within a round is noticed too`() throws {
        let world = try CoordinatedWorld(initialDelayMs: -1)
        func count() throws -> Int? { try world.partition.classicGroup("g")?.members.count }
        let scheduler = world.broker.broker.scheduler
        _ = try world.wait("a")
        scheduler.noteRunning(at: world.clock)
        world.pass(milliseconds: 200)
        scheduler.noteRunning(at: world.clock.advanced(byMilliseconds: 12_000))
        world.pass(milliseconds: 12_000)
        #expect(try count() == 1)
        world.pass(milliseconds: 200)
        #expect(try count() == 0)
    }

    @Test func `a session ends in time while the disk keeps a checkpoint waiting`() throws {
        let world = try CoordinatedWorld(initialDelayMs: -1)
        func count() throws -> Int? { try world.partition.classicGroup("g")?.members.count }
        _ = try world.wait("a")
        world.pass(milliseconds: 200)
        #expect(try count() == 1)
        let broker = world.broker.broker
        let wall = world.broker.now
        let late = world.clock.advanced(byMilliseconds: 12_000)
        world.broker.disk.interrupt(
            with: Interruption(suffix: "-checkpoint.tmp") {
                broker.scheduler.tick(.coordination, now: late, wallTime: wall)
            })
        broker.scheduler.tick(.files, now: late, wallTime: wall)
        #expect(try count() == 0)
    }

    @Test func `it rests until a group's time is up, and not for long otherwise`() throws {
        let world = try CoordinatedWorld(initialDelayMs: 230)
        let broker = world.broker.broker
        #expect(broker.scheduler.sleepMs(at: world.clock) == 200)
        _ = try world.wait("a")
        #expect(broker.scheduler.sleepMs(at: world.clock) == 200)
        world.pass(milliseconds: 200)
        #expect(broker.scheduler.sleepMs(at: world.clock) == 31)
        #expect(broker.scheduler.sleepMs(at: world.clock.advanced(byMilliseconds: 29)) == 10)
        #expect(broker.scheduler.sleepMs(at: world.clock.advanced(byMilliseconds: 30)) == 200)
    }
}
