import Testing

@testable import Diskless

@Suite struct Range_DownloadsTests {
    @Test func `small gaps are read too, and large ones are not`() {
        #expect(
            [0..<100, 100..<100, 110..<200, 5000..<5100].joinedForDownload() == [
                0..<200, 5000..<5100,
            ])
        #expect([Range<Int>]().joinedForDownload() == [])
    }

    @Test func `an object takes sixteen requests at most`() {
        let wanted = (0..<50).map { $0 * 1000..<$0 * 1000 + 10 }
        let joined = wanted.joinedForDownload()
        #expect(joined.count == 16)
        #expect(wanted.allSatisfy { range in joined.contains { range.clamped(to: $0) == range } })
    }
}
