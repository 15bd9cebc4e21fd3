import Balancing
import ClusterMetadata
import Configuration
import KafkaProtocol
import LogEngine

func partition(_ index: Int, on replicas: [Int32], mib: Int64 = 0, traffic: Double = 0)
    -> ClusterLayout.Partition
{
    var partition = ClusterLayout.Partition(
        TopicPartition(topic: "t", partition: PartitionIndex(rawValue: Int32(index))), on: replicas,
        bytes: mib << 20)
    partition.traffic = traffic
    return partition
}

func brokers(_ count: Int32) -> [ClusterLayout.Broker] {
    (1...count).map { .init(id: $0, rack: nil) }
}

/// Numbers that follow a seed.
struct Dice: RandomNumberGenerator {
    var seed: UInt64

    mutating func next() -> UInt64 {
        seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        return (seed ^ seed >> 32) &* 0xD6E8_FEB8_6659_FD93
    }

    mutating func roll(_ range: ClosedRange<Int>) -> Int { .random(in: range, using: &self) }

    mutating func replicas(_ count: Int, of brokers: Int) -> [Int32] {
        var chosen: [Int32] = []
        while chosen.count < min(count, brokers) {
            let id = Int32(roll(1...brokers))
            if !chosen.contains(id) { chosen.append(id) }
        }
        return chosen
    }

    /// Unequal brokers, some of them full or not active; partitions also lie on broker 1, which is down.
    mutating func awkwardLayout(hasFullDisks: Bool = true) -> ClusterLayout {
        let count = roll(3...9)
        let racks = roll(0...4)
        let brokers = (2...count).map { id in
            var broker = ClusterLayout.Broker(
                id: Int32(id), rack: racks == 0 ? nil : "\(roll(1...racks))",
                capacity: Int64(roll(1...3)) << 40)
            if roll(0...7) == 0 { broker.mode = roll(0...1) == 0 ? .maintenance : .leaving }
            if hasFullDisks, roll(0...3) == 0 {
                broker.room = DiskRoom(bytes: Int64(roll(-50...500)) << 20)
            }
            return broker
        }
        let partitions = (0..<roll(0...60)).map { index in
            var made = partition(
                index, on: replicas(roll(1...3), of: roll(2...count)), mib: 1 << roll(0...10) - 1,
                traffic: Double(1 << roll(0...22)))
            made.isFixed = roll(0...9) == 0
            return made
        }
        return ClusterLayout(brokers: brokers, partitions: partitions)
    }
}

extension ClusterLayout {
    var balanced: ClusterLayout {
        var next = self
        next.balance()
        return next
    }

    var places: [[Int32]] { partitions.map(\.replicas) }

    var copiedBytes: Int64 { brokers.keys.reduce(0) { $0 + bytesCopied(to: $1) } }

    func bytesCopied(to id: Int32) -> Int64 {
        partitions.reduce(0) {
            $0 + ($1.replicas.contains(id) && !$1.before.contains(id) ? $1.bytes : 0)
        }
    }

    /// The traffic of the busiest leader against the mean.
    var busiest: Double {
        let loads = Dictionary(partitions.map { ($0.replicas[0], $0.traffic) }, uniquingKeysWith: +)
            .values
        return (loads.max() ?? 0) * Double(brokers.count) / loads.reduce(0, +)
    }

    func rackCount(of replicas: [Int32]) -> Int {
        Set(replicas.map { brokers[$0]?.rack ?? "broker \($0)" }).count
    }
}
