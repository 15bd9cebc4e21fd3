import Testing

@testable import HttpApi

@Suite struct ScanTurnsTests {
    @Test func `a user's scan does not wait for those of another`() {
        var turns = ScanTurns<Int>()
        for scan in 1...6 { turns.add(scan, of: "ann") }
        #expect((1...5).map { _ in turns.next() } == [1, 2, 3, 4, nil])
        for scan in 7...8 { turns.add(scan, of: "bob") }
        #expect((1...2).map { _ in turns.next() } == [7, nil])
        for _ in 1...2 { turns.end(of: "ann") }
        #expect((1...2).map { _ in turns.next() } == [8, nil])
    }
}
