import Configuration
import KafkaProtocol
import LogEngine
import Raft
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterMetadata
@testable import ClusterRaft
@testable import ClusterFixtures

/// A node that was stopped between placing a snapshot of the leader's and beginning its log anew behind it.
@Suite struct RaftQuorum_OpeningTests {
    private let voters = VoterSet([Voter.example(2), Voter.example(3), Voter.example(4)])

    /// A node with some records, and a snapshot of others that ends so far from the end of its log.
    private func interrupted(_ distance: Int) throws -> (BrokerWorld, end: Offset) {
        let world = try BrokerWorld()
        for number in 0..<5 { try world.create("t\(number)") }
        #expect(world.broker.stop())
        let end = world.broker.quorum.log.endOffset.advanced(by: distance)
        var image = world.broker.image
        image.epoch = LeaderEpoch(rawValue: 9)
        image.offset = end.advanced(by: -1)
        try MetadataSnapshot.write(
            image, Membership(version: 1, voters: voters), end: end, on: world.disk, now: world.now)
        world.configuration.quorum.bootstrapServers = [.init(host: "n2", port: 9092)]
        return (world, end)
    }

    @Test(arguments: [-6, 0, 6]) func `the log begins at the snapshot, however long it was`(
        distance: Int
    ) throws {
        let (world, end) = try interrupted(distance)
        try world.begin(clean: true)
        let log = world.broker.quorum.log
        #expect(log.startOffset == end)
        #expect(log.endOffset == end)
    }

    private func cutLog(of world: BrokerWorld) {
        let segment = "\(MetadataLog.directory)/00000000000000000000.log"
        world.disk.corrupt(segment) { $0.removeLast($0.count / 2) }
    }

    @Test func `a log that is half removed does not keep the node from starting`() throws {
        let (world, end) = try interrupted(6)
        _ = try world.disk.open(MetadataLog.restartMark, .create)
        cutLog(of: world)
        try world.begin(clean: false)
        #expect(world.broker.quorum.log.startOffset == end)
        #expect(world.disk.files[MetadataLog.restartMark] == nil)
    }

    /// Records behind the snapshot may have been acknowledged after the last checkpoint.
    @Test func `RP1: damage before the end of a snapshot counts as a loss of the log`() throws {
        let (world, _) = try interrupted(6)
        let before = world.broker.quorum.state.withLock { $0.node.local.key }
        cutLog(of: world)
        try world.begin(clean: false)
        let node = world.broker.quorum.state.withLock { $0.node }
        #expect(node.local.key != before)
        #expect(!node.isVoter)
        #expect(node.log.end == .zero)
    }

    @Test func `RF1: an image from before the leader's snapshot is not written`() throws {
        let (world, end) = try interrupted(6)
        let older = world.broker.image
        try world.begin(clean: true)
        try world.broker.quorum.snapshot(older, now: world.now)
        #expect(try MetadataSnapshot.all(on: world.disk).map(\.end) == [end])
        let offered = world.broker.quorum.state.withLock { $0.node.log.snapshot }
        #expect(offered?.offset == LogOffset(end))
    }
}
