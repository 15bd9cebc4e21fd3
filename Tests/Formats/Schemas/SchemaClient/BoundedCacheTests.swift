import Testing

@testable import SchemaClient

struct BoundedCacheTests {
    private static let histories: [([(Int, Int)], [Int])] = [
        ([(1, 5), (2, 5)], [1, 2]), ([(1, 5), (2, 5), (3, 1)], [2, 3]), ([(1, 5), (2, 50)], [2]),
        ([(1, 5), (2, 1), (2, 5)], [1, 2]), ([(1, 5), (2, 1), (2, 6)], [2]),
    ]

    @Test(arguments: histories)
    func `the oldest values make room`(kept: [(key: Int, cost: Int)], left: [Int]) {
        var cache = BoundedCache<Int, Bool>(limit: 10)
        for (key, cost) in kept { cache.keep(true, for: key, cost: cost) }
        #expect((1...3).filter { cache[$0] != nil } == left)
    }
}
