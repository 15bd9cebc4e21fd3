import Administration
import ClusterMetadata
import Commands
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

extension Reassignment {
    /// What `--generate` prints: the present replicas of topics, and a plan that spreads them over brokers.
    static func proposal(
        for topics: [String], on ids: [Int32], usingRacks: Bool, by client: KafkaClient
    ) throws -> [String] {
        let present = try replicas(of: topics, by: client)
        if let missing = topics.first(where: { present[PartitionName($0, 0)] == nil }) {
            throw ClientError.noSuchTopic(missing)
        }
        // A partition that moves has its old and its new replicas.
        var counts = present.mapValues(\.count)
        for move in try client.moves() { counts[move.name]? -= move.removing.count }
        let planned = try spread(counts, over: try brokers(ids, usingRacks: usingRacks, by: client))
        return [
            "Current partition replica assignment",
            file(present, try ReplicaDirectories(of: present.flatMap(\.value), by: client)).text,
            "",
            "Proposed partition reassignment configuration", file(planned, nil).text,
        ]
    }

    private static func brokers(
        _ ids: [Int32], usingRacks: Bool, by client: KafkaClient
    ) throws -> [ClusterLayout.Broker] {
        let running = try client.cluster().brokers.filter { !$0.isFenced }
        var brokers: [ClusterLayout.Broker] = []
        for id in ids {
            guard !brokers.contains(where: { $0.id == id }) else {
                throw Failure("--broker-list contains \(id) twice")
            }
            guard let broker = running.first(where: { $0.brokerId == id }) else {
                Notice.print("the plan leaves out broker \(id), which does not run")
                continue
            }
            brokers.append(ClusterLayout.Broker(id: id, rack: usingRacks ? broker.rack : nil))
        }
        if let bare = brokers.first(where: { $0.rack == nil }),
            brokers.contains(where: { $0.rack != nil })
        {
            throw Failure(
                "not all brokers have rack information: broker \(bare.id) has no broker.rack",
                advice: "--disable-rack-aware makes a plan without regard to racks.")
        }
        return brokers
    }

    /// Places partitions anew, each with its number of replicas.
    static func spread(
        _ counts: [PartitionName: Int], over brokers: [ClusterLayout.Broker]
    ) throws(Failure) -> [PartitionName: [Int32]] {
        let names = counts.keys.sorted()
        if let name = names.first(where: { counts[$0, default: 0] > brokers.count }) {
            throw Failure(
                "\(name) has \(Count.of(counts[name, default: 0], "replica")), but --broker-list "
                    + "names \(Count.of(brokers.count, "running broker"))")
        }
        var layout = ClusterLayout(
            brokers: brokers,
            partitions: names.map { name in
                ClusterLayout.Partition(
                    TopicPartition(
                        topic: name.topic, partition: PartitionIndex(rawValue: name.index)),
                    on: [])
            })
        for count in Set(counts.values).sorted(by: >) {
            layout.replicate(times: count) { counts[PartitionName($0.name)] == count }
        }
        return Dictionary(uniqueKeysWithValues: zip(names, layout.partitions.map(\.replicas)))
    }

    /// A plan as its file has it.
    static func file(_ replicas: [PartitionName: [Int32]], _ directories: ReplicaDirectories?)
        -> JSON
    {
        let entries = replicas.sorted { $0.key < $1.key }.map { partition, brokers -> JSON in
            let paths = brokers.map { broker in
                directories?.current[ReplicaName(partition, on: broker)]
                    ?? PartitionsFile.anyDirectory
            }
            return .object([
                ("topic", .string(partition.topic)), ("partition", JSON(partition.index)),
                ("replicas", .array(brokers.map { JSON($0) })),
                ("log_dirs", .array(paths.map(JSON.string))),
            ])
        }
        return .object([("version", .int(1)), ("partitions", .array(entries))])
    }
}
