import KafkaMessages
import Testing

@testable import GatewayFixtures
@testable import KafkaGateway

@Suite struct FetchArraysTests {
    @Test(arguments: [Int32(-1), 0])
    func `a fetch gives its arrays back, whether it waits or is answered`(epoch: Int32) throws {
        let world = try ApiWorld()
        try world.create("t")
        let held = try world.begin(Fetch.self, version: 11) { request in
            request.maxWaitMs = 1000
            request.minBytes = 1
            request.sessionEpoch = epoch
            request.topics = [.init("t", [(0, 0)])]
        }
        #expect(held.answer == nil)
        #expect(world.context.fetchArrays.targets.take().capacity > 0)
        #expect(world.context.fetchArrays.parts.take().capacity > 0)
        _ = try world.produce(world.batch(["x"]), to: "t")
        try world.proceed(held)
        #expect(held.answer?.responses[0].partitions[0].highWatermark == 1)
        #expect(world.context.fetchArrays.parts.take().capacity > 0)
        #expect(world.context.fetchArrays.topics.take().capacity > 0)
        #expect(world.context.fetchArrays.partitions.take().capacity > 0)
        #expect((world.context.fetchArrays.outcomes.take().capacity > 0) == (epoch == 0))
    }
}
