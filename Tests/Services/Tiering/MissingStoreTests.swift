import ClusterBroker
import ClusterMetadata
import Testing

@testable import Tiering
@testable import ClusterFixtures

@Suite struct MissingStoreTests {
    @Test func `a new broker without a store joins only a cluster without records there`() throws {
        let tiered = try TieredBroker()
        try MissingStore().checkFirstJoin(of: tiered.world.broker.image)
        try tiered.append(8)
        tiered.tick(4)
        #expect(throws: ClusterError.self) {
            try MissingStore().checkFirstJoin(of: tiered.world.broker.image)
        }
    }
}
