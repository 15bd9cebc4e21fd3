import Bytes
import ClusterController
import Configuration
import KafkaMessages
import LogEngine
import StorageSimulation
import Syscalls
import Telemetry
import Testing

@testable import ClusterBroker
@testable import ClusterFixtures
@testable import ClusterMetadata

/// The tests from outside have real crashes.
@Suite struct TableJobsTests {
    /// Returns a broker that has just started on the notes of traps in the merging of `t`.
    private func world(
        trapsAt times: [Int64], version: String = Version.number, isHeldBack: Bool = false
    ) throws -> (BrokerWorld, TableJob) {
        let world = try BrokerWorld { $0.membership.upgradesFeatures = !isHeldBack }
        let topic = try world.create("t")
        let id = "\(String(topic.id.high, radix: 16)) \(String(topic.id.low, radix: 16))"
        let text = times.map { "\($0) \(version) merging \(id)\n" }.joined() + "17 torn"
        try CheckpointFile.replace(TableJobs.fileName, with: Array(text.utf8), on: world.disk)
        try world.restart()
        return (world, TableJob(.merging, of: topic))
    }

    private func mayRun(_ job: TableJob, in world: BrokerWorld) -> Bool {
        world.broker.core.jobs.mayRun(job, in: world.broker.image)
    }

    private func tick(_ world: BrokerWorld) {
        world.broker.scheduler.tick(.files, now: Instant(nanoseconds: 0), wallTime: world.now)
    }

    @Test func `a job waits after a trap until the decision about it is in force`() throws {
        let (world, job) = try world(trapsAt: [1])
        #expect(!mayRun(job, in: world))
        #expect(
            mayRun(TableJob(.index, of: try #require(world.broker.image.topics["t"])), in: world))
        tick(world)
        #expect(!mayRun(job, in: world))
        world.settle()
        tick(world)
        #expect(mayRun(job, in: world))
        #expect(world.broker.image.jobTraps[job.topicID]?.count == 1)
        #expect(world.disk.files[TableJobs.fileName] == nil)
    }

    @Test(arguments: [false, true])
    func `two traps pause a job at either level, also over a restart`(isHeldBack: Bool) throws {
        let (world, job) = try world(trapsAt: [1, 2], isHeldBack: isHeldBack)
        for _ in 0..<2 {
            for _ in 0..<2 {
                #expect(!mayRun(job, in: world))
                tick(world)
                world.settle()
            }
            #expect(world.broker.alerts.all(of: .pausedJob).map(\.subject) == ["merging of t"])
            #expect(world.broker.image.jobTraps.isEmpty == isHeldBack)
            try world.restart()
        }
    }

    @Test func `one trap does not hold a job that no controller would count`() throws {
        let (world, job) = try world(trapsAt: [1], isHeldBack: true)
        #expect(mayRun(job, in: world))
    }

    @Test func `a job that a node has resumed for itself runs once its notes are gone`() throws {
        let (world, job) = try world(trapsAt: [1, 2], isHeldBack: true)
        let resumed = world.broker.core.jobs.resumeHere(
            "t", in: world.broker.image, validateOnly: false)
        #expect(resumed == ["merging"])
        #expect(!mayRun(job, in: world))
        tick(world)
        #expect(mayRun(job, in: world))
        #expect(world.disk.files[TableJobs.fileName] == nil)
    }

    @Test func `the traps of another version pause nothing, in the file or in the metadata`() throws
    {
        let (world, job) = try world(trapsAt: [1, 2], version: "0.0.1")
        let traps = [1, 2].map {
            JobTrap(
                topicID: job.topicID, job: "merging", version: "0.0.1", node: 1,
                time: Timestamp(rawValue: $0))
        }
        _ = try world.broker.controller.decide(now: world.now) {
            $0.add(.jobTraps(.init(traps, of: job.topicID)))
        }
        world.settle()
        tick(world)
        #expect(world.broker.image.jobTraps[job.topicID] == traps)
        #expect(mayRun(job, in: world))
        #expect(world.broker.alerts.all(of: .pausedJob).isEmpty)
    }
}
