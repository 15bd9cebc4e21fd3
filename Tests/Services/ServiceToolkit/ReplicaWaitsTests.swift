import ClusterReplication
import KafkaProtocol
import ServiceToolkit
import Syscalls
import Testing

@testable import ClusterFixtures

@Suite struct ReplicaWaitsTests {
    private let test: SteppedRunner
    private let waits: ReplicaWaits
    private let time = Lock(Instant.now())

    init() throws {
        test = try SteppedRunner { [time] in time.withLock { $0 } }
        waits = ReplicaWaits(test.runner)
        try test.world.create("t", partitions: 2)
    }

    @Test func `a commit wakes only the tasks that wait for its replica`() throws {
        for partition: Int32 in [0, 1] {
            let replica = try test.world.replica("t", partition)
            wait("\(partition)", for: [replica]) { replica.status.highWatermark.rawValue >= 2 }
        }
        test.settle()
        try append(to: 1)
        #expect(Set(test.settle()) == ["1 looks"])
        try append(to: 1)
        #expect(test.settle() == ["1 looks", "1 ends"])
    }

    @Test func `a change between the look and the watch is not lost`() throws {
        let looks = Lock(0)
        wait("a", for: [try test.world.replica("t")]) {
            looks.withLock { count in
                count += 1
                return count > 1
            }
        }
        #expect(test.settle().last == "a ends")
    }

    @Test func `a new leader epoch wakes a task`() throws {
        let replica = try test.world.replica("t")
        wait("a", for: [replica]) { replica.leaderEpoch.rawValue > 0 }
        test.settle()
        try test.world.countLoss(of: "t")
        #expect(test.settle().last == "a ends")
    }

    @Test func `another object can wake a task`() throws {
        let isDone = Lock(false)
        wait("a", for: [], or: ObjectIdentifier(isDone)) { isDone.withLock { $0 } }
        test.settle()
        isDone.withLock { $0 = true }
        waits.wake([ObjectIdentifier(time)])
        #expect(test.settle().isEmpty)
        waits.wake([ObjectIdentifier(isDone)])
        #expect(test.settle().last == "a ends")
    }

    @Test func `a long wait takes no step before its end`() throws {
        wait("a", for: [try test.world.replica("t")]) { false }
        test.settle()
        time.withLock { $0 = $0.advanced(byMilliseconds: 59_999) }
        waits.endOverdue()
        #expect(test.settle().isEmpty)
        time.withLock { $0 = $0.advanced(byMilliseconds: 1) }
        waits.endOverdue()
        #expect(test.settle().last == "a ends")
    }

    private func wait(
        _ name: String, for replicas: [Replica], or object: ObjectIdentifier? = nil,
        until condition: @escaping @Sendable () -> Bool
    ) {
        test.runner.start { [waits, events = test.events] in
            try await waits.wait(
                for: replicas, or: object, before: waits.runner.next(60_000).upperBound
            ) {
                events.note("\(name) looks")
                return condition()
            }
            events.note("\(name) ends")
        }
    }

    private func append(to partition: Int32) throws {
        try test.world.append(["a"], to: test.world.replica("t", partition))
        test.world.settle()
    }
}
