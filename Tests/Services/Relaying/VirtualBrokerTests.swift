import Relaying
import Testing

@Suite struct VirtualBrokerTests {
    @Test func `an id names the relay, the target and the lane`() {
        #expect(VirtualBroker(relay: 2, target: 13)?.id == 1_002_013)
        #expect(VirtualBroker(id: 4_999_000) == VirtualBroker(relay: 999, target: 0, lane: 3))
        #expect(VirtualBroker(relay: 1000, target: 1) == nil)
    }

    @Test(arguments: [Int32(-1), -1_002_013, 0, 999_999, 9_000_000, .max])
    func `other ids are those of real brokers`(id: Int32) { #expect(VirtualBroker(id: id) == nil) }
}
