import OtlpService
import Testing

@Suite struct PushQueueTests {
    @Test func `the sender that holds the most loses its oldest pushes`() {
        var queue = PushQueue(limit: 4 * 2048)
        var dropped = 0
        for (number, sender) in [1, 2, 2, 2, 2, 3].enumerated() {
            dropped += queue.add([UInt8(number)], from: sender)
        }
        let taken = queue.take(upTo: 100)
        #expect(taken == [[0], [3], [4], [5]])
        #expect(dropped == 2)
        #expect(queue.byteCount == 0)
    }

    @Test func `a push that is larger than a request leaves alone`() {
        var queue = PushQueue(limit: 1 << 20)
        for count in [3, 1, 1, 1] { _ = queue.add([UInt8](repeating: 0, count: count), from: 1) }
        let counts = (0..<4).map { _ in queue.take(upTo: 2).count }
        #expect(counts == [1, 2, 1, 0])
    }
}
