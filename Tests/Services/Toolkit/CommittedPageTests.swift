import ClusterReplication
import KafkaProtocol
import ServiceToolkit
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct CommittedPageTests {
    @Test func `markers and aborted batches are not visible, and an open transaction is not read`()
        throws
    {
        let broker = try LakeBroker(["strom.lake": ""])
        try broker.append([[1]], by: 7)
        try broker.endTransaction(of: 7, commits: false)
        try broker.append([[2]])
        try broker.append([[3]], by: 8)
        let replica = try broker.world.replica("t")
        let page = try CommittedPage(
            replica.readCommitted(at: .zero, in: replica.status.leaderEpoch, maxBytes: 1 << 20))
        var visibility: [Bool] = []
        try page.forEachBatch { _, isVisible in
            visibility.append(isVisible)
            return true
        }
        #expect(visibility == [false, false, true])
    }
}
