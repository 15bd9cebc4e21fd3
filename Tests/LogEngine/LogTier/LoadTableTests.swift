import ObjectStorage
import Syscalls
import Testing

@testable import LogTier

struct LoadTableTests {
    private let now = Instant(nanoseconds: 0)

    @Test func `the values that were used longest ago go first, and two stay`() {
        var table = LoadTable<Int, Int>()
        for key in 1...4 { #expect(table.keep(key, 1, as: key, within: 4) == []) }
        #expect(table.keep(5, 1, as: 5, within: 4) == [1])
        _ = table.use(2)
        #expect(table.keep(6, 1, as: 6, within: 4) == [3])
        #expect(table.shrink(to: 0) == [4, 5])
        #expect(table.byteCount == 2)
    }

    @Test func `a load that is under way is not forgotten`() throws {
        var table = LoadTable<Int, Int>()
        #expect(try table.find(1, for: nil, now: now) == nil)
        #expect(table.remove(1) == nil)
        #expect(throws: ReadPending.loading) { try table.find(1, for: nil, now: now) }
    }

    @Test func `a failure replaces no value, and goes when room is needed`() throws {
        var table = LoadTable<Int, Int>()
        for key in 1...2 { _ = try table.find(key, for: nil, now: now) }
        _ = table.keep(1, 1, as: 1, within: 2)
        for key in 1...2 { table.fail(key, with: .notFound, until: .distantFuture) }
        #expect(table.use(1) == 1)
        for key in 3...4 { _ = table.keep(key, 1, as: key, within: 2) }
        #expect(table.entries.keys.sorted() == [3, 4])
    }
}
