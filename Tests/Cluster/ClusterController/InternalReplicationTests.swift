import Testing

@testable import ClusterController

@Suite struct InternalReplicationTests {
    private func factors(wanted: Int, minInSync: Int) -> [Int?] {
        let replication = InternalReplication(wanted: wanted, minInSync: minInSync)
        return (2...4).map { replication.factor(brokers: $0) }
    }

    @Test func `a topic gets fewer replicas than wanted only if it can spare one`() {
        #expect(factors(wanted: 3, minInSync: 1) == [2, 3, 3])
        #expect(factors(wanted: 3, minInSync: 2) == [nil, 3, 3])
        #expect(factors(wanted: 5, minInSync: 3) == [nil, nil, 4])
    }

    @Test func `the number that the settings ask for is given in any case`() {
        #expect(factors(wanted: 2, minInSync: 2) == [2, 2, 2])
    }
}
