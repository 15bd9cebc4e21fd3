import Bytes
import ClusterMetadata
import Configuration

/// Chooses the leaders of diskless partitions, and counts its choices.
///
/// Brokers that leave, are in maintenance, are cordoned, are unreachable or have a full disk lead only if no other can. Among the rest, those in the topic's rack
/// come first. Each topic is spread evenly over them, because its partitions have a similar load, and the totals decide
/// who gets the remainders. A partition that is being handed over counts for its successor.
struct DisklessPlacement {
    /// The usable brokers with an open WAL, by ascending id.
    private let hosts: [BrokerImage]
    private let avoided: Set<Int32>
    private let leaving: [Int32]
    private var totals: [Int32: Int] = [:]
    private var counts: [Uuid: [Int32: Int]] = [:]

    init(_ image: MetadataImage, avoiding avoided: Set<Int32>) {
        hosts = image.liveBrokers.filter { $0.isUsable && image.openWal(of: $0.id) != nil }
        self.avoided = avoided
        leaving = image.nodes(listedBy: NodeMode.leavingSetting)
        for topic in image.disklessTopics {
            for partition in topic.allPartitions { count(1, of: topic.id, on: partition.nextHost) }
        }
    }

    func canLead(_ broker: Int32) -> Bool { hosts.contains { $0.id == broker } }

    /// Returns the brokers that are best for a topic with these overrides.
    func candidates(for topic: TopicImage) -> [Int32] {
        let rack: String? = topic.definition.disklessRack
        func rank(_ broker: BrokerImage) -> Int {
            (leaving.contains(broker.id) ? 4 : avoided.contains(broker.id) ? 2 : 0)
                + (rack == nil || broker.rack == rack ? 0 : 1)
        }
        let best: Int? = hosts.map(rank).min()
        return hosts.filter { rank($0) == best }.map(\.id)
    }

    /// Chooses the leader of a partition that counted for `present` so far, and keeps it there if no place is better.
    mutating func place(in topic: Uuid, from present: Int32 = -1, among candidates: [Int32])
        -> Int32?
    {
        count(-1, of: topic, on: present)
        func load(_ broker: Int32) -> (Int, Int, Int) {
            (counts[topic]?[broker] ?? 0, totals[broker] ?? 0, broker == present ? 0 : 1)
        }
        let chosen: Int32? = candidates.min { load($0) < load($1) }
        count(1, of: topic, on: chosen ?? -1)
        return chosen
    }

    private mutating func count(_ change: Int, of topic: Uuid, on broker: Int32) {
        totals[broker, default: 0] += change
        counts[topic, default: [:]][broker, default: 0] += change
    }
}

extension PartitionImage {
    /// The broker that leads a diskless partition once its handover is done; -1 for none.
    var nextHost: Int32 { diskless?.successor ?? leader }
}
