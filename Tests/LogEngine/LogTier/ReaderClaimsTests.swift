import LogEngine
import Syscalls
import Testing

@testable import LogTier

struct ReaderClaimsTests {
    private var claims = ReaderClaims<Int>()
    private let readers = ([Int.self, Int8.self, Int16.self, Int32.self] as [Any.Type]).map {
        TierReader(ObjectIdentifier($0)) {}
    }

    /// Asks for a chunk as the cache does, which has room for two.
    private mutating func ask(_ key: Int, by reader: Int, atMs time: Int64 = 0) -> Bool {
        let request = ReaderClaims<Int>.Request(byteCount: 10, limit: 20)
        let now = Instant(nanoseconds: time * 1_000_000)
        if claims.claim(key, request, for: readers[reader], at: now) { return true }
        claims.enqueue(readers[reader], for: request, at: now)
        return false
    }

    @Test mutating func `readers that find no room take turns`() {
        let first = (0..<4).map { ask($0, by: $0) }
        #expect(first == [true, true, false, false])
        claims.release(0)
        let second = [ask(10, by: 0), ask(3, by: 3), ask(2, by: 2)]
        #expect(second == [false, false, true])
        #expect(claims.waiting.map(\.id) == [readers[3].id, readers[0].id])
    }

    @Test mutating func `claims and places in line end when their readers have left`() {
        for reader in 0..<3 { _ = ask(reader, by: reader) }
        let answers = ([9_000, 10_000, 10_200] as [Int64]).map { ask(3, by: 3, atMs: $0) }
        #expect(answers == [false, false, true])
        #expect(!claims.holds(0))
        #expect(claims.waiting.isEmpty)
    }
}
