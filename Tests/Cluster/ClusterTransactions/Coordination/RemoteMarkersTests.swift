import Bytes
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import ClusterCoordination
@testable import ClusterTransactions
@testable import ClusterFixtures

@Suite struct RemoteMarkersTests {
    private var markers = RemoteMarkers()
    private var now = Instant(nanoseconds: 1_000_000_000)

    private static func task(
        _ index: Int32, to leader: Int32 = 2, in epoch: Int32 = 0, decidedAt: Int64 = 5
    ) -> MarkerOrder {
        let task = MarkerTask(
            partition: TransactedWorld.place(index),
            producer: ProducerIdentity(
                id: ProducerID(rawValue: 7), epoch: ProducerEpoch(rawValue: 1)),
            marker: TransactionMarker(isCommit: true, coordinatorEpoch: 0), transactionVersion: 0,
            decidedAt: Offset(rawValue: decidedAt))
        return MarkerOrder(
            task, to: leader, of: Uuid(high: 1, low: 1), in: LeaderEpoch(rawValue: epoch))
    }

    /// Asks about orders, as a round does.
    ///
    /// - Returns: whether each is settled, and what is sent.
    private mutating func round(_ tasks: MarkerOrder...) -> ([Bool], [Int32: [MarkerOrder]]) {
        let settled = tasks.map { task in
            if case .later = markers.deliver(task, now: now) { false } else { true }
        }
        return (settled, markers.takeRequests())
    }

    @Test mutating func `the tasks of a round travel together, and once`() {
        let first = Self.task(0)
        let second = Self.task(1)
        #expect(round(first, second) == ([false, false], [2: [first, second]]))
        #expect(round(first, second) == ([false, false], [:]))
        markers.note(.known(.needless), of: second, now: now)
        #expect(round(first, second) == ([false, true], [:]))
        markers.note(.known(.needless), of: first, now: now)
        #expect(round(first) == ([true], [:]))
        #expect(markers.count == 0)
    }

    @Test mutating func `a task rests longer after each failure, and 1600 ms at most`() {
        let task = Self.task(0)
        #expect(round(task) == ([false], [2: [task]]))
        for pause: Int64 in [50, 100, 200, 400, 800, 1600, 1600] {
            markers.note(.open, of: task, now: now)
            now = now.advanced(byMilliseconds: pause - 1)
            #expect(round(task) == ([false], [:]))
            now = now.advanced(byMilliseconds: 1)
            #expect(round(task) == ([false], [2: [task]]))
        }
    }

    @Test mutating func `a task goes to the leader that the partition has by then`() {
        let task = Self.task(0)
        _ = round(task)
        markers.note(.open, of: task, now: now)
        now = now.advanced(byMilliseconds: 50)
        let moved = Self.task(0, to: 3, in: 1)
        #expect(round(moved) == ([false], [3: [moved]]))
    }

    @Test mutating func `a task does not wait for a leader that was replaced`() {
        let task = Self.task(0)
        _ = round(task)
        let moved = Self.task(0, to: 3, in: 1)
        #expect(round(moved) == ([false], [3: [moved]]))
        #expect(round(moved) == ([false], [:]))
    }

    @Test mutating func `only the answer to the newest request counts`() {
        let first = Self.task(0)
        let newest = Self.task(0, in: 2)
        _ = round(first)
        #expect(round(newest) == ([false], [2: [newest]]))
        markers.note(.known(.needless), of: first, now: now)
        #expect(round(newest) == ([false], [:]))
        markers.note(.known(.needless), of: newest, now: now)
        #expect(round(newest) == ([true], [:]))
    }

    /// The first transaction has ended meanwhile, because its partition came to the coordinator's broker.
    @Test mutating func `a late answer does not complete the producer's next transaction`() {
        let first = Self.task(0)
        let next = Self.task(0, decidedAt: 8)
        _ = round(first)
        markers.note(.known(.needless), of: first, now: now)
        #expect(round(next) == ([false], [2: [next]]))
    }

    @Test mutating func `what nobody asks about any more is forgotten`() {
        let kept = Self.task(0)
        let dropped = Self.task(1)
        _ = round(kept, dropped)
        markers.note(.open, of: kept, now: now)
        markers.note(.known(.needless), of: dropped, now: now)
        _ = round(kept)
        #expect(markers.count == 2, "the answer may have come in the middle of the round")
        _ = round(kept)
        #expect(markers.count == 1)
    }
}
