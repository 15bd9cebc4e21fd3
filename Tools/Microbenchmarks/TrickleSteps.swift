import Bytes
import KafkaGateway
import KafkaMessages
import KafkaProtocol

/// Fetches of twelve partitions that wait, and are answered with one record. The Produce between the two is not counted.
extension Microbenchmarks {
    private static let trickleCount: Int32 = 12
    private static let trickleReason: String =
        "the request's two arrays, the wait, a consumer's search, and the parts of the reply"

    static func trickleSteps(in directory: String) throws -> [Step] {
        let world: World = try World(in: directory)
        let epoch: Int64 = try world.addBroker()
        var follower: FetchRequest = FetchRequest(sessionEpoch: 0)
        follower.replicaState = .init(replicaId: 2, replicaEpoch: epoch)
        return try [
            trickle("a consumer", FetchRequest(sessionEpoch: -1), on: [1], in: world, allows: 9),
            trickle("a session", FetchRequest(sessionEpoch: 0), on: [1], in: world, allows: 14),
            trickle("a follower", follower, on: [1, 2], in: world, allows: 7),
        ]
    }

    /// Without a session every request names all partitions, and in one only that which has given a record.
    private static func trickle(
        _ reader: String, _ first: FetchRequest, on brokers: [Int32], in world: World,
        allows allowed: Double
    ) throws -> Step {
        let topic: String = reader.filter(\.isLetter)
        let id: Uuid = try world.create(topic, partitions: trickleCount, on: brokers)
        let produced: HeldFrame = HeldFrame(
            Frames.produce(Frames.batch(records: 1), to: topic, acks: 1, version: 9))
        var request: FetchRequest = first
        request.maxWaitMs = 500
        request.minBytes = 1
        return Step("a waiting Fetch of \(reader)", allows: allowed, because: trickleReason) {
            meter in
            let named: Range<Int32> = 0..<(request.sessionEpoch > 0 ? 1 : trickleCount)
            let partitions: [FetchRequest.Topics.Partitions] = named.map {
                .init(
                    partition: $0, fetchOffset: $0 == 0 ? world.end(of: topic) : 0,
                    partitionMaxBytes: 1 << 20)
            }
            request.topics = [.init(topicId: id, partitions: partitions)]
            let frame: HeldFrame = HeldFrame(Frames.frame(request, version: 17))
            var waiting: any Waiting = meter.measure { world.wait(&frame.bytes) }
            produced.restore()
            _ = world.answer(&produced.bytes)
            world.syncAll()
            guard let reply = meter.measure({ waiting.finish(in: world.context) }),
                reply.slices.count == 1
            else { preconditionFailure("it has no record") }
            guard request.sessionEpoch >= 0 else { return }
            request.sessionId = sessionID(in: reply.bytes)
            request.sessionEpoch += 1
        }
    }

    /// Skips the size, the header, the throttle time and the error code; a reply with splices cannot be decoded whole.
    private static func sessionID(in reply: borrowing ByteBuffer) -> Int32 {
        var reader: ByteReader = ByteReader(reply.bytes)
        reader.skip(15)
        return reader.read(Int32.self)
    }
}
