import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import ClusterCoordination
@testable import ClusterTransactions

@Suite struct RemoteMarkersTests {
    private var markers = RemoteMarkers()
    private var now = Instant(nanoseconds: 1_000_000_000)

    private static func order(_ index: Int32, producer: Int64 = 7) -> MarkerOrder {
        MarkerOrder(
            partition: TransactedWorld.place(index),
            producer: ProducerIdentity(
                id: ProducerID(rawValue: producer), epoch: ProducerEpoch(rawValue: 1)),
            marker: TransactionMarker(isCommit: true, coordinatorEpoch: 0), transactionVersion: 2)
    }

    /// Asks about orders for broker 2, as a round does.
    ///
    /// - Returns: whether each is settled, and what is sent.
    private mutating func round(_ orders: MarkerOrder...) -> ([Bool], [Int32: [MarkerOrder]]) {
        let settled = orders.map { order in
            if case .later = markers.deliver(order, to: 2, now: now) { false } else { true }
        }
        return (settled, markers.takeRequests())
    }

    @Test mutating func `the orders of a round travel together, and once`() {
        let (first, second) = (Self.order(0), Self.order(1))
        #expect(round(first, second) == ([false, false], [2: [first, second]]))
        #expect(round(first, second) == ([false, false], [:]))
        markers.note(.known(.needless), of: second, now: now)
        #expect(round(first, second) == ([false, true], [:]))
        markers.note(.known(.needless), of: first, now: now)
        #expect(round(first) == ([true], [:]))
        #expect(markers.count == 0)
    }

    @Test mutating func `an order rests longer after each failure, and 1600 ms at most`() {
        let order = Self.order(0)
        #expect(round(order) == ([false], [2: [order]]))
        for pause: Int64 in [50, 100, 200, 400, 800, 1600, 1600] {
            markers.note(.open, of: order, now: now)
            now = now.advanced(byMilliseconds: pause - 1)
            #expect(round(order) == ([false], [:]))
            now = now.advanced(byMilliseconds: 1)
            #expect(round(order) == ([false], [2: [order]]))
        }
    }

    @Test mutating func `an order goes to the leader that the partition has by then`() {
        let order = Self.order(0)
        _ = round(order)
        markers.note(.open, of: order, now: now)
        now = now.advanced(byMilliseconds: 50)
        _ = markers.deliver(order, to: 3, now: now)
        #expect(markers.takeRequests() == [3: [order]])
    }

    @Test mutating func `an order does not wait for a leader that was replaced`() {
        let order = Self.order(0)
        _ = round(order)
        _ = markers.deliver(order, to: 3, now: now)
        #expect(markers.takeRequests() == [3: [order]])
        _ = markers.deliver(order, to: 3, now: now)
        #expect(markers.takeRequests() == [:])
    }

    @Test mutating func `what nobody asks about any more is forgotten`() {
        let (kept, dropped) = (Self.order(0), Self.order(1))
        _ = round(kept, dropped)
        markers.note(.open, of: kept, now: now)
        markers.note(.known(.needless), of: dropped, now: now)
        _ = round(kept)
        #expect(markers.count == 2, "the answer may have come in the middle of the round")
        _ = round(kept)
        #expect(markers.count == 1)
    }
}
