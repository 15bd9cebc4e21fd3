import ClusterReplication
import KafkaProtocol
import LogEngine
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

    @Test func `a reader goes on at the record that it has refused`() throws {
        let broker = try LakeBroker(["strom.lake": ""])
        try broker.append([[1], [2], [3]])
        let page = try CommittedPage(readAll(of: broker))
        var offsets: [Int64] = []
        let (next, isWhole) = try page.forEachRecord(from: Offset(rawValue: 1)) { _, _, offset in
            offsets.append(offset.rawValue)
            return offset.rawValue < 2
        }
        #expect(offsets == [1, 2])
        #expect(next.rawValue == 2)
        #expect(!isWhole)
    }

    @Test func `a short read is a transient error`() throws {
        let broker = try LakeBroker(["strom.lake": ""])
        try broker.append([[1]])
        var result = try readAll(of: broker)
        let slice = try #require(result.slice)
        result.slice = FileSlice(
            file: slice.file, offset: slice.offset, count: slice.count + (4 << 20))
        let error = #expect(throws: ReadError.self) { try CommittedPage(result) }
        #expect(error?.isRetriable == true)
    }

    private func readAll(of broker: LakeBroker) throws -> ReadResult {
        let replica = try broker.world.replica("t")
        return replica.readCommitted(at: .zero, in: replica.status.leaderEpoch, maxBytes: 1 << 20)
    }
}
