import KafkaMessages
import Testing

@testable import GatewayFixtures
@testable import KafkaGateway

@Suite struct FetchArraysTests {
    private final class Element {}

    @Test func `an array comes back with its memory, and keeps no element alive`() {
        var spares = SpareArrays<Element>()
        var array = (0..<100).map { _ in Element() }
        weak let element = array[0]
        spares.giveBack(&array)
        #expect(element == nil)
        #expect(array.capacity == 0)
        let again = spares.take()
        #expect(again.isEmpty)
        #expect(again.capacity >= 100)
    }

    @Test func `a large array is not kept`() {
        var spares = SpareArrays<UInt8>()
        var array = [UInt8](repeating: 0, count: SpareArrays<UInt8>.maxBytes + 1)
        spares.giveBack(&array)
        #expect(spares.take().capacity == 0)
    }

    @Test func `only a few arrays are kept`() {
        var spares = SpareArrays<Int>()
        for number in 0..<100 {
            var array = [number]
            spares.giveBack(&array)
        }
        #expect((0..<100).count { _ in spares.take().capacity > 0 } == SpareArrays<Int>.maxCount)
    }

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
