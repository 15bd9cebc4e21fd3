import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterReplication
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

struct ClosedTopicTests {
    private let lake: LakeBroker

    /// The table lacks two records, and would get them only in an hour.
    init() throws {
        lake = try LakeBroker(["strom.lake.commit.interval.ms": "3600000"])
        lake.pass()
        try lake.append(2)
    }

    private var isDeleted: Bool { lake.world.broker.image.topics["t"] == nil }

    @discardableResult
    private func delete() throws -> Int64 {
        let decision = try lake.world.broker.controller.deleteTopics(
            [.init(name: nil, id: lake.table().topicID)], now: lake.world.now)
        lake.world.settle()
        return try #require(decision.value.first?.closing)
    }

    @Test(arguments: 0..<16)
    func `a deletion ends with all rows, whichever step a crash follows`(steps: Int) throws {
        try delete()
        #expect(throws: ReplicaError.self) { try lake.append(1) }
        lake.tick(100, steps: steps)
        try lake.crash()
        if !isDeleted { #expect(throws: ReplicaError.self) { try lake.append(1) } }
        lake.pass(3)
        #expect(isDeleted)
        #expect(try lake.offsets() == [0, 1])
    }

    @Test func `a deletion waits for a transaction, and so for the records behind it`() throws {
        try lake.append([[1]], by: 7)
        try lake.append(1)
        try delete()
        #expect(throws: ReplicaError.policyViolation) { try lake.append([[1]], by: 8) }
        lake.pass()
        #expect(!isDeleted)
        try lake.endTransaction(of: 7, commits: true)
        lake.pass()
        #expect(isDeleted)
        #expect(try lake.offsets() == [0, 1, 2, 3])
    }

    @Test func `a topic opens again if its table is late, and a late report deletes nothing`()
        throws
    {
        try lake.append([[1]], by: 7)
        let first = try delete()
        lake.pass(15)
        try lake.append(1)
        try delete()
        lake.world.broker.core.alterLake(.endClosing(first, deletes: true)) { _ in }
        lake.pass()
        #expect(!isDeleted)
    }
}
