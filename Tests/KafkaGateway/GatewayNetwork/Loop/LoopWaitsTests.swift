import Testing

@testable import EventLoop
@testable import GatewayNetwork
@testable import KafkaGateway

@Suite struct LoopWaitsTests {
    private final class Watched {}

    /// The first requests of so many connections.
    private func keys(_ count: Int) -> [WaitKey] {
        var replies = ReplyQueue<Reply>()
        let ticket = replies.enter()
        return (0..<count).map {
            WaitKey(connection: ChannelToken(slot: $0, generation: 1), ticket: ticket)
        }
    }

    @Test func `all requests can be woken at once, and each is asked once`() {
        let objects = [Watched(), Watched()]
        let ids = objects.map { ObjectIdentifier($0) }
        let keys = keys(2)
        var waits = LoopWaits()
        _ = waits.add(keys[0], watching: ids)
        _ = waits.add(keys[1], watching: [ids[1]])
        waits.wakeAll()
        let woken = waits.takeWoken()
        #expect(woken.count == 2 && Set(woken) == Set(keys))
    }

    @Test func `those who wait for an object are woken in the order in which they came`() {
        let objects = [Watched(), Watched()]
        let ids = objects.map { ObjectIdentifier($0) }
        let keys = keys(5)
        var waits = LoopWaits()
        var tokens: [LoopWaits.Token] = []
        for key in keys { tokens.append(waits.add(key, watching: [ids[0]])) }
        for index in [3, 0] { waits.remove(tokens[index], watching: [ids[0]]) }
        let both = waits.add(keys[0], watching: ids)
        waits.wake(ids[0])
        waits.wake(ids[0])
        let woken = [waits.takeWoken(), waits.takeWoken()]
        #expect(woken == [[keys[1], keys[2], keys[4], keys[0]], []])
        for index in [4, 1, 2] { waits.remove(tokens[index], watching: [ids[0]]) }
        waits.remove(both, watching: ids)
        let isEmpty = waits.isEmpty
        #expect(isEmpty)
        for id in ids { waits.wake(id) }
        let left = waits.takeWoken()
        #expect(left.isEmpty)
    }

    @Test func `a request in the place of another hears nothing of what moved for that one`() {
        let objects = [Watched(), Watched()]
        let ids = objects.map { ObjectIdentifier($0) }
        let keys = keys(2)
        var waits = LoopWaits()
        let first = waits.add(keys[0], watching: ids)
        for id in ids { waits.wake(id) }
        let before = waits.takeWoken()
        waits.remove(first, watching: ids)
        let second = waits.add(keys[1], watching: [ids[1]])
        var moved: [Int] = []
        waits.takeMoved(by: second) { moved.append($0) }
        #expect(before == [keys[0]])
        #expect(moved.isEmpty)
        waits.wake(ids[0])
        let early = waits.takeWoken()
        waits.wake(ids[1])
        let woken = waits.takeWoken()
        waits.takeMoved(by: second) { moved.append($0) }
        #expect(early.isEmpty)
        #expect(woken == [keys[1]])
        #expect(moved == [0])
    }

    @Test func `a request is woken once, and told which of its objects have moved`() {
        let objects = (0..<4).map { _ in Watched() }
        let ids = objects.map { ObjectIdentifier($0) }
        let key = keys(1)[0]
        var waits = LoopWaits()
        // It watches the first object twice.
        let token = waits.add(key, watching: ids + [ids[0]])
        for index in [2, 0, 2] { waits.wake(ids[index]) }
        let woken = waits.takeWoken()
        #expect(woken == [key])
        func moved() -> Set<Int> {
            var places: Set<Int> = []
            waits.takeMoved(by: token) { places.insert($0) }
            return places
        }
        let places = [moved(), moved()]
        #expect(places == [[0, 2, 4], []])
        waits.wake(ids[3])
        let again = waits.takeWoken()
        #expect(again == [key])
        #expect(moved() == [3])
    }

    @Test func `the lists of woken requests keep their memory`() {
        let object = Watched()
        let key = keys(1)[0]
        var waits = LoopWaits()
        let token = waits.add(key, watching: [ObjectIdentifier(object)])
        let crowd = Watched()
        for key in keys(100) { _ = waits.add(key, watching: [ObjectIdentifier(crowd)]) }
        waits.wake(ObjectIdentifier(crowd))
        _ = waits.takeWoken()
        var capacities: [Int] = []
        for _ in 0..<2 {
            waits.wake(ObjectIdentifier(object))
            capacities.append(waits.takeWoken().capacity)
            waits.takeMoved(by: token) { _ in }
        }
        #expect(capacities[0] < 100)
        #expect(capacities[1] >= 100)
    }

    @Test func `the entry of a request that is gone is given to the next`() {
        let object = Watched()
        let keys = keys(2)
        var waits = LoopWaits()
        let gone = waits.add(keys[0], watching: [ObjectIdentifier(object)])
        waits.wake(ObjectIdentifier(object))
        waits.remove(gone, watching: [ObjectIdentifier(object)])
        _ = waits.add(keys[1], watching: [ObjectIdentifier(object)])
        waits.wake(ObjectIdentifier(object))
        let woken = waits.takeWoken()
        #expect(woken == keys)
    }
}
