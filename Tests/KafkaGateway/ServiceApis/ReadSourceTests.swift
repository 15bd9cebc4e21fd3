import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import ServiceApis
@testable import GatewayFixtures

@Suite struct ReadSourceTests {
    @Test(arguments: [
        (Int32(0), Int64(0), ErrorCode.none), (1, 0, .notLeaderOrFollower),
        (0, 3, .offsetOutOfRange),
    ])
    func `a source gives its batches only in its epoch and within its log`(
        epoch: Int32, offset: Int64, code: ErrorCode
    ) throws {
        let world = try ApiWorld()
        let id = try world.create("t")
        let batch = world.batch(["a", "b"])
        _ = try world.produce(batch, to: "t")
        let held = try world.begin(ReadSource.self) { request in
            var asked = ReadSourceRequest.Partitions()
            asked.leaderEpoch = epoch
            asked.offset = offset
            request.topicId = id
            request.partitions = [asked]
        }
        world.runServices()
        try world.proceed(held)
        let answer = try #require(held.answer?.partitions.first)
        #expect(ErrorCode(rawValue: answer.errorCode) == code)
        #expect(answer.batches.count == (code == .none ? batch.count : 0))
        #expect(answer.nextOffset == (code == .none ? 2 : offset))
    }
}
