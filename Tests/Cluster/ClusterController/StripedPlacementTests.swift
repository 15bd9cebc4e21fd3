import Bytes
import SimulationCore
import Testing

@testable import ClusterController
@testable import ClusterMetadata

@Suite struct StripedPlacementTests {
    private func broker(_ id: Int32, rack: String? = nil, isFenced: Bool = false) -> BrokerImage {
        BrokerImage(
            id: id, incarnation: .zero, epoch: 1, endpoints: [], rack: rack, directories: [],
            features: [], isFenced: isFenced, isInControlledShutdown: false)
    }

    private func place(
        _ count: Int, factor: Int, over brokers: [BrokerImage], seed: UInt64 = 1
    ) -> [[Int32]] {
        var random = SeededGenerator(seed: seed)
        var placement = StripedPlacement(over: brokers, using: &random)
        return (0..<count).map { _ in placement.next(factor: factor, using: &random) }
    }

    @Test(arguments: [1, 2, 3])
    func `each broker leads its share of a topic, and holds its share of the replicas`(
        factor: Int
    ) {
        for seed in 0..<10 as Range<UInt64> {
            let replicas = place(
                12, factor: factor, over: [1, 2, 5, 9].map { broker($0) }, seed: seed)
            for broker in [1, 2, 5, 9] as [Int32] {
                #expect(replicas.count { $0[0] == broker } == 3)
                #expect(replicas.count { $0.contains(broker) } == 3 * factor)
            }
            #expect(replicas.allSatisfy { Set($0).count == factor })
        }
    }

    @Test func `replicas are in as many racks as there are, and leaders in each`() {
        let racks: [Int32: String] = [1: "a", 2: "a", 3: "b", 4: "b", 5: "c", 6: "c"]
        let brokers = racks.map { broker($0.key, rack: $0.value) }
        for seed in 0..<10 as Range<UInt64> {
            for factor in 2...3 {
                let replicas = place(12, factor: factor, over: brokers, seed: seed)
                #expect(replicas.allSatisfy { Set($0.map { racks[$0] }).count == factor })
                #expect(racks.keys.allSatisfy { id in replicas.count { $0[0] == id } == 2 })
            }
            let four = place(6, factor: 4, over: brokers, seed: seed)
            #expect(four.allSatisfy { Set($0).count == 4 && Set($0.map { racks[$0] }).count == 3 })
        }
    }

    @Test func `a fenced broker gets what others cannot take, and never leads`() {
        let brokers = [broker(1), broker(2, isFenced: true), broker(3)]
        #expect(place(9, factor: 2, over: brokers).allSatisfy { !$0.contains(2) })
        let all = place(9, factor: 3, over: brokers)
        #expect(all.allSatisfy { $0.last == 2 })
        let alone = [broker(1, rack: "a", isFenced: true), broker(2, rack: "b")]
        #expect(place(4, factor: 2, over: alone).allSatisfy { $0 == [2, 1] })
    }
}
