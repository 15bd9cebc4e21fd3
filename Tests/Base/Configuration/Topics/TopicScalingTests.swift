import Configuration
import Testing

@Suite struct TopicScalingTests {
    @Test func `a child has its parent from the step that has made it`() throws {
        let scaling = try #require(
            TopicScaling(overrides: [
                "strom.rescaling.epoch": "3", "strom.rescaled.12": "1 2000 70 71 72 73",
                "strom.rescaled.4": "0 1000 10 11", TopicState.attemptName: "12 24 draining 9 0",
            ]))
        #expect(scaling.visibleCount == 12)
        #expect([1, 3, 7, 12].map { scaling.origin(of: $0)?.copiedEnd } == [nil, 11, 73, nil])
        #expect(scaling.children(of: 1) == [3, 5, 9])
        #expect([1, 3, 7, 12].map(scaling.firstEpoch) == [nil, 0, 1, 3])
    }

    @Test func `only overrides that say so hide moved keys, and their text stays`() throws {
        let overrides: [String: String] = [
            "strom.rescaling.epoch": "0", "strom.rescaled.2": "0 1000 10",
            "strom.rescaled.4": "0 2000 20 21 hiding",
            TopicState.attemptName: "4 8 closed 9 0 hiding",
        ]
        let scaling = try #require(TopicScaling(overrides: overrides))
        #expect(scaling.steps.map(\.hidesMovedKeys) == [false, true])
        #expect(scaling.steps.map(\.text) == ["0 1000 10", "0 2000 20 21 hiding"])
        #expect(scaling.attempt?.text == overrides[TopicState.attemptName])
    }
}
