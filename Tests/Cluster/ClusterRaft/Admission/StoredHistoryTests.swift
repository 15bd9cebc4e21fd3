import Bytes
import KafkaProtocol
import LogEngine
import StorageSimulation
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterRaft
@testable import ClusterFixtures

@Suite struct StoredHistoryTests {
    @Test func `a broker that is alone has a mark, and writes no file for it`() throws {
        let world = try BrokerWorld()
        let birth = try #require(world.broker.image.birth)
        world.broker.snapshotter.snapshotMetadata(now: world.now)
        try world.restart()
        #expect(world.broker.quorum.admission.history.current.birth == birth)
        #expect(world.disk.files[StoredHistory.birthFile] == nil)
        #expect(world.disk.files[StoredHistory.committedFile] == nil)
        #expect(try BrokerWorld(seed: 2).broker.image.birth != birth)
    }

    @Test func `the mark outlasts a power loss without the metadata log`() throws {
        let world = try BrokerWorld()
        world.broker.quorum.admission.history.storeBirth()
        world.disk.crash(.powerLoss)
        world.disk.restart()
        let history = try StoredHistory(of: world.broker.quorum.log, isNew: false)
        #expect(history.current == MetadataHistory(birth: world.broker.image.birth))
    }

    @Test func `the stored end of the committed records counts only with its checksum`() throws {
        let world = try BrokerWorld()
        let log = world.broker.quorum.log
        let before = log.highWatermark
        _ = try world.broker.controller.createTopics([NewTopic(name: "t")], now: world.now)
        let history = try StoredHistory(of: log, isNew: true)
        let wrong = Array("\(log.endOffset.rawValue) 1\n".utf8)
        try world.disk.open(StoredHistory.committedFile, .create).write(wrong, at: 0)
        history.restoreHighWatermark()
        #expect(log.highWatermark == before)
        #expect(before < log.endOffset)
        history.advance(to: log.endOffset, birth: nil, isShared: true)
        history.restoreHighWatermark()
        #expect(log.highWatermark == log.endOffset)
    }

    @Test func `the log of another broker is not taken for this one's`() throws {
        let histories = try [1, 2].map { (seed: UInt64) in
            let log = try BrokerWorld(seed: seed).broker.quorum.log
            let history = try StoredHistory(of: log, isNew: true)
            // As below level 1, there is no mark.
            history.advance(to: Offset(rawValue: 2), birth: nil, isShared: true)
            return history
        }
        #expect(histories[0].conflict(with: histories[1].current, isComplete: false) == .diverged)
        #expect(histories[0].conflict(with: histories[0].current, isComplete: true) == nil)
    }
}
