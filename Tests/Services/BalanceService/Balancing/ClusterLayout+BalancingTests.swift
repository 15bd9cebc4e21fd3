import Balancing
import ClusterMetadata
import Testing

@Suite struct ClusterLayout_BalancingTests {
    @Test func `bytes are evened out with few moves`() throws {
        var layout = ClusterLayout(
            brokers: (1...3).map { .init(id: $0, rack: nil) },
            partitions: (0..<30).map { partition($0, on: [1, 2], mib: 100) })
        layout.balance()
        let bytes = layout.brokers.values.map { $0.bytes >> 20 }
        #expect(try #require(bytes.min()) >= 1800)
        #expect(try #require(bytes.max()) <= 2200)
        let copies = layout.moves.count { Set($0.replicas) != Set($0.before) }
        #expect(copies <= 20)
        #expect(layout.partitions.allSatisfy { Set($0.replicas).count == 2 })
        let leaders = layout.brokers.values.map(\.leaders)
        #expect(try #require(leaders.max()) - #require(leaders.min()) <= 2)
        var again = layout
        again.balance()
        #expect(again.partitions.map(\.replicas) == layout.partitions.map(\.replicas))
    }

    @Test func `a larger disk gets more, and racks stay apart`() throws {
        var layout = ClusterLayout(
            brokers: [
                .init(id: 1, rack: "a", capacity: 100), .init(id: 2, rack: "b", capacity: 100),
                .init(id: 3, rack: "b", capacity: 300),
            ], partitions: (0..<20).map { partition($0, on: [1, 2], mib: 200) })
        layout.balance()
        #expect(layout.partitions.allSatisfy { $0.replicas.contains(1) })
        let (small, large) = try (#require(layout.brokers[2]), #require(layout.brokers[3]))
        #expect(large.bytes > 2 * small.bytes)
    }

    @Test func `a cordoned broker keeps its replicas and gets no others`() throws {
        var brokers = brokers(3)
        brokers[2].isCordoned = true
        var layout = ClusterLayout(
            brokers: brokers, partitions: (0..<12).map { partition($0, on: [$0 == 0 ? 3 : 1]) })
        layout.balance()
        #expect(layout.brokers[3]?.replicas == 1)
        #expect(try #require(layout.brokers[2]).replicas >= 4)
    }

    @Test func `empty partitions are evened out by their number`() throws {
        var layout = ClusterLayout(
            brokers: (1...4).map { .init(id: $0, rack: nil) },
            partitions: (0..<12).map { partition($0, on: [1]) })
        layout.balance()
        #expect(layout.brokers.values.allSatisfy { $0.replicas == 3 && $0.leaders == 3 })
    }

    @Test(arguments: [false, true])
    func `a plan names the brokers that lack room, and only those`(repairs: Bool) {
        func plan(roomMiB: Int64) -> (short: [Int32], copies: Int) {
            var brokers = brokers(3)
            brokers[2].room = DiskRoom(bytes: roomMiB << 20)
            var layout = ClusterLayout(
                brokers: brokers,
                partitions: (0..<30).map {
                    partition($0, on: repairs ? [1, 2, 4] : [1, 2], mib: 10)
                })
            let short = repairs ? layout.replace(dead: [4]) : layout.balance()
            return (short, layout.brokers[3]?.replicas ?? -1)
        }
        // A copy of 10 MiB reserves as much again.
        #expect(plan(roomMiB: 105) == ([3], 5))
        #expect(plan(roomMiB: 610).short.isEmpty)
    }
}
