import Bytes
import ClusterBroker
import ClusterReplication
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// Small batches on a hundred partitions, which share the journal. No step may allocate for each partition.
extension Microbenchmarks {
    private static let partitionCount: Int32 = 100

    static func partitionSteps(in directory: String) throws -> [Step] {
        let world: World = try World(in: directory)
        try world.create("alone", partitions: partitionCount, durability: "sync")
        let epoch: Int64 = try world.addBroker()
        return try [
            produce(
                "Produce to 100 partitions, journal", to: "alone", partitions: partitionCount,
                acks: -1, in: world, allows: 21,
                because: "the request, the answer, a round of the journal, and indexes that grow"),
            followerFetch(in: world, brokerEpoch: epoch), followerAppend(in: world),
        ]
    }

    private static func followerFetch(in world: World, brokerEpoch: Int64) throws -> Step {
        var request: FetchRequest = FetchRequest()
        request.replicaState.replicaId = 2
        request.replicaState.replicaEpoch = brokerEpoch
        request.sessionId = 1
        request.sessionEpoch = 0
        request.topics = [FetchRequest.Topics()]
        request.topics[0].topicId = try world.create("led", partitions: partitionCount, on: [1, 2])
        let produced: HeldFrame = HeldFrame(
            Frames.produce(
                Frames.batch(records: 1), to: "led", partitions: partitionCount, acks: 1, version: 9
            ))
        return Step(
            "a follower's Fetch of 100 partitions", allows: 26,
            because: "the arrays of the request and of the reply, which grow"
        ) { meter in
            request.topics[0].partitions = (0..<partitionCount).map { index in
                var partition = FetchRequest.Topics.Partitions()
                partition.partition = index
                partition.fetchOffset = Int64(request.sessionEpoch)
                partition.partitionMaxBytes = 1 << 20
                return partition
            }
            produced.restore()
            _ = world.answer(&produced.bytes)
            world.syncAll()
            let frame: HeldFrame = HeldFrame(Frames.frame(request, version: 17))
            let reply = meter.measure { world.answer(&frame.bytes) }
            precondition(reply.byteCount > 100 * partitionCount, "it has no records")
            request.sessionEpoch += 1
        }
    }

    private static func followerAppend(in world: World) throws -> Step {
        let topic: Uuid = try world.create("followed", partitions: partitionCount, on: [2, 1])
        let replicas: [Replica] = (0..<partitionCount).compactMap {
            world.broker.replica(of: topic, $0)
        }
        var batch: [UInt8] = Frames.batch(records: 1)
        // The leader epoch.
        batch[12..<16] = [0, 0, 0, 0]
        return Step(
            "a follower stores 100 partitions", allows: 10,
            because: "a round of the journal, and indexes that grow"
        ) { meter in
            let end: Offset = Offset(rawValue: world.end(of: "followed"))
            for index in 0..<8 {
                batch[7 - index] = UInt8(truncatingIfNeeded: end.rawValue >> (8 * index))
            }
            let leader = Replica.LeaderPosition(highWatermark: end, startOffset: .zero)
            try meter.measure {
                for replica in replicas {
                    _ = try replica.append(
                        fetched: batch[...], from: end, in: LeaderEpoch(rawValue: 0), leader,
                        now: .now())
                    replica.requestSync(wakes: false)
                }
                world.syncAll()
            }
        }
    }
}
