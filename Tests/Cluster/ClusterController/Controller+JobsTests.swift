import Bytes
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterController
@testable import ClusterFixtures
@testable import ClusterMetadata

@Suite struct ControllerJobsTests {
    private let world: MemberWorld
    private let topic: Uuid

    init() throws {
        world = try MemberWorld()
        try world.create("t", on: [[1]])
        topic = try #require(world.image.topics["t"]).id
    }

    @discardableResult
    private func report(
        _ job: String = "merging", at timeMs: Int64, version: String = "1", node: Int32 = 1
    ) throws -> ControlJobsResponse {
        let trap = ControlJobsRequest.Traps(
            topicId: topic, job: job, version: version, nodeId: node, timeMs: timeMs)
        return try world.controller.controlJobs(.init(traps: [trap]), now: world.now)
    }

    private func resume(_ name: String = "t", validateOnly: Bool = false) throws -> [String] {
        try world.controller.controlJobs(
            .init(resumedTopic: name, validateOnly: validateOnly), now: world.now
        ).resumedJobs
    }

    private var traps: [JobTrap] { world.image.jobTraps[topic] ?? [] }

    @Test(arguments: [0, 3_600_000, -3_600_000, 3_600_001, .min, .max] as [Int64])
    func `a trap on another broker pauses the job only within an hour of the first`(timeMs: Int64)
        throws
    {
        let isInRow = timeMs.magnitude <= 3_600_000
        try report(at: 0)
        try report(at: timeMs, node: 2)
        #expect(traps.repeated.jobs == (isInRow ? ["merging"] : []))
        #expect(traps.count == (isInRow ? 2 : 1))
    }

    @Test func `a report that is sent again counts once`() throws {
        try report(at: 5)
        let count = world.recordCount
        try report(at: 5)
        #expect(world.recordCount == count)
    }

    @Test func `the traps of other jobs and versions neither add up nor end a pause`() throws {
        try report(at: 1)
        try report("index", at: 2)
        try report(at: 3, version: "2")
        #expect(traps.repeated.isEmpty)
        try report(at: 4)
        try report(at: 100_000_000, version: "2")
        #expect(traps.repeated.map(\.version) == ["1", "1"])
    }

    @Test func `a late trap leaves a paused job as it is`() throws {
        for timeMs: Int64 in [1, 2, 100_000_000] { try report(at: timeMs) }
        #expect(traps.map(\.time.rawValue) == [1, 2])
    }

    @Test func `a resumed job may trap once more before it is paused again`() throws {
        try report(at: 1)
        #expect(try resume().isEmpty)
        try report(at: 2)
        #expect(try resume("other").isEmpty)
        #expect(try resume(validateOnly: true) == ["merging"])
        #expect(try resume() == ["merging"])
        try report(at: 3)
        #expect(traps.map(\.time.rawValue) == [3])
    }

    @Test func `a deleted topic has no traps, and gets none`() throws {
        try report(at: 1)
        _ = try world.controller.decide(now: world.now) {
            $0.add(.removeTopic(RemoveTopicRecord(topicId: topic)))
        }
        #expect(try report(at: 2).errorCode == 0)
        #expect(world.image.jobTraps.isEmpty)
    }

    @Test func `the lake table of a deleted topic has traps until it is gone`() throws {
        let table = LakeTableRecord(tableId: topic, topicId: topic, topicName: "t", name: "t")
        _ = try world.controller.decide(now: world.now) {
            $0.add(.lakeTable(table))
            $0.add(.removeTopic(RemoveTopicRecord(topicId: topic)))
        }
        for timeMs: Int64 in [1, 2] { try report("lake", at: timeMs) }
        #expect(try resume(validateOnly: true) == ["lake"])
        _ = try world.controller.decide(now: world.now) {
            $0.add(.removeLakeTable(RemoveLakeTableRecord(tableId: topic)))
        }
        #expect(world.image.jobTraps.isEmpty)
    }

    @Test func `nothing is stored while a node of the last release may join`() throws {
        try world.setLevel(5)
        let count = world.recordCount
        #expect(try report(at: 1).errorCode == ErrorCode.unsupportedVersion.rawValue)
        #expect(world.recordCount == count)
    }
}
