import KafkaProtocol
import Testing

@testable import ClusterBroker

@Suite struct ProducerIDsTests {
    private let grant = ProducerIDs.Grant(
        offset: Offset(rawValue: 7), epoch: LeaderEpoch(rawValue: 3))

    /// The first id that can be taken, if there is one.
    private func id(of ids: ProducerIDs) -> Int64? {
        switch ids.take() {
        case .id(let id), .lastOfMany(let id): id
        case .none, .wait: nil
        }
    }

    @Test func `a block is used when its record is committed`() {
        let ids = ProducerIDs()
        ids.give(5000, by: grant)
        #expect(id(of: ids) == nil)
        ids.endWait(for: grant, isKept: true)
        #expect(id(of: ids) == 5000)
        #expect(id(of: ids) == 5001)
    }

    /// The new controller gives the same block to another broker.
    @Test func `a block is not used when another controller has replaced its record`() {
        let ids = ProducerIDs()
        ids.give(5000, by: grant)
        ids.endWait(for: grant, isKept: false)
        #expect(id(of: ids) == nil)
        ids.give(6000)
        #expect(id(of: ids) == 6000)
    }
}
