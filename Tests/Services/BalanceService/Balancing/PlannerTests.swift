import Balancing
import ClusterMetadata
import Configuration
import Testing

struct PlannerTests {
    @Test(arguments: [false, true])
    func `no plan costs a copy or a rack, fills a disk, or uses a node that is not active`(
        repairs: Bool
    ) {
        var count = 0
        for seed in 0..<400 as Range<UInt64> {
            var dice = Dice(seed: seed)
            var layout = dice.awkwardLayout()
            var rooms = layout.brokers.mapValues(\.room)
            _ = repairs ? layout.replace(dead: [1]) : layout.balance()
            for move in layout.moves {
                count += 1
                #expect(Set(move.replicas).count == move.before.count, "seed \(seed)")
                #expect(!move.isFixed, "seed \(seed)")
                #expect(move.before.contains(1) == repairs, "seed \(seed)")
                #expect(move.before != [1], "seed \(seed)")
                #expect(!move.replicas.contains(1), "seed \(seed)")
                #expect(
                    repairs
                        || layout.rackCount(of: move.replicas) >= layout.rackCount(of: move.before),
                    "seed \(seed)")
                let gaining = move.replicas.filter {
                    !move.before.contains($0) || $0 == move.replicas[0] && $0 != move.before[0]
                }
                #expect(gaining.allSatisfy { layout.brokers[$0]?.mode == .active }, "seed \(seed)")
                for id in move.replicas where !move.before.contains(id) {
                    #expect(rooms[id]?.fits(move.bytes) == true, "seed \(seed)")
                    rooms[id]?.take(move.bytes)
                }
            }
        }
        #expect(count > 1000)
    }

    @Test func `a layout has one plan, after which nothing is left to do`() {
        for seed in 0..<400 as Range<UInt64> {
            var dice = Dice(seed: seed)
            var same = Dice(seed: seed)
            let layout = dice.awkwardLayout(hasFullDisks: false).balanced
            #expect(
                same.awkwardLayout(hasFullDisks: false).balanced.places == layout.places,
                "seed \(seed)")
            // The automatic balancer does not plan beside nodes that are not active.
            guard layout.brokers.values.allSatisfy({ $0.mode == .active }) else { continue }
            #expect(
                layout.balanced.moves.map(\.replicas) == layout.moves.map(\.replicas),
                "seed \(seed)")
        }
    }

    @Test(arguments: 1...3)
    func `a skewed load is evened out with little more than the new broker's share`(copies: Int) {
        for seed in 0..<100 as Range<UInt64> {
            var dice = Dice(seed: seed)
            let partitions = (0..<48).map { index in
                partition(
                    index, on: dice.replicas(copies, of: 3),
                    mib: Int64(seed % 2 == 0 ? 9000 / (index + 2) : dice.roll(100...2000)),
                    traffic: 1e7 / Double(index + 2))
            }
            let layout = ClusterLayout(brokers: brokers(4), partitions: partitions).balanced
            let share = Double(partitions.reduce(0) { $0 + $1.bytes }) * Double(copies) / 4
            #expect(layout.busiest <= 1.2, "seed \(seed)")
            #expect(
                layout.brokers.values.allSatisfy { Double($0.bytes) <= 1.2 * share }, "seed \(seed)"
            )
            let before = ClusterLayout(brokers: brokers(4), partitions: partitions).brokers.values
            let ratio =
                Double(layout.copiedBytes)
                / before.reduce(0) { $0 + max(share - Double($1.bytes), 0) }
            #expect(ratio <= 1.5, "seed \(seed)")
        }
    }

    @Test func `traffic is evened out without a copy where followers can lead`() {
        let partitions = (0..<30).map { index in
            partition(
                index, on: (0..<3).map { Int32((index + $0) % 3 + 1) }, mib: 100,
                traffic: index % 3 == 0 ? 1e6 : 1e5)
        }
        let layout = ClusterLayout(brokers: brokers(3), partitions: partitions).balanced
        #expect(layout.busiest < 1.1)
        #expect(layout.copiedBytes == 0)
    }

    @Test func `a broker that leads only large partitions trades one for small ones`() {
        let partitions = (0..<10).map {
            partition($0, on: $0 < 2 ? [1, 2] : [2, 1], traffic: $0 < 2 ? 6e5 : 1e5)
        }
        #expect(ClusterLayout(brokers: brokers(2), partitions: partitions).balanced.busiest < 1.05)
    }

    @Test func `nothing goes back to where it was taken from`() {
        let partitions = (0..<12).map { index in
            var made = partition(index, on: [1, 2])
            made.formerReplicas = [3]
            made.formerLeaders = [2]
            return made
        }
        #expect(ClusterLayout(brokers: brokers(3), partitions: partitions).balanced.moves.isEmpty)
    }

    @Test
    func
        `replicas that share a rack are parted, and a dead one is replaced in the rack that lacks it`()
    {
        let racked = ["a", "a", "b"].enumerated().map {
            ClusterLayout.Broker(id: Int32($0 + 1), rack: $1)
        }
        var layout = ClusterLayout(
            brokers: racked, partitions: [partition(0, on: [1, 2]), partition(1, on: [2, 9])]
        ).balanced
        layout.replace(dead: [9])
        #expect(layout.places == [[1, 3], [2, 3]])
        let even = ClusterLayout(brokers: racked, partitions: [partition(0, on: [1, 2])])
        #expect(even.balanced.places == [[1, 3]])
    }

    @Test func `of several dead replicas, as many are replaced as fit`() {
        var layout = ClusterLayout(brokers: brokers(2), partitions: [partition(0, on: [1, 8, 9])])
        layout.replace(dead: [8, 9])
        #expect(layout.places == [[1, 2, 9]])
    }

    @Test func `fifty thousand partitions spread over new brokers in one plan`() {
        var dice = Dice(seed: 1)
        let partitions = (0..<50_000).map {
            partition(
                $0, on: dice.replicas(3, of: 24), mib: 1 << dice.roll(0...12),
                traffic: Double(1 << dice.roll(0...20)))
        }
        let layout = ClusterLayout(brokers: brokers(30), partitions: partitions).balanced
        #expect(layout.busiest < 1.1)
        #expect(layout.brokers.values.allSatisfy { (4500...5500).contains($0.replicas) })
    }
}
