import EventLoop
import Testing

@testable import ClusterReplication

@Suite struct LoopWatchTests {
    @Test func `a watch fires once, and again only if it was entered again`() throws {
        let all = try (0..<3).map { _ in LoopWatch(try Mailbox()) }
        var watches = LoopWatches()
        for (entered, fired) in [
            ([0, 1, 0], [0, 1]), ([], []), ([2, 1, 1], [2, 1]), ([1], [1]),
        ] {
            for index in entered { watches.insert(all[index]) }
            #expect(watches.take() == fired.map { all[$0] })
        }
    }
}
