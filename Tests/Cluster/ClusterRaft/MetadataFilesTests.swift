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

/// A start on metadata that is damaged or lost, after the checkpoints have promised it.
@Suite struct MetadataFilesTests {
    enum Mishap: CaseIterable {
        case flippedBit, cutSegment, lostDirectory
    }

    private func world(after mishap: Mishap) throws -> BrokerWorld {
        let world = try BrokerWorld()
        for number in 0..<5 { try world.create("t\(number)") }
        #expect(world.broker.stop())
        let segment = "\(MetadataLog.directory)/00000000000000000000.log"
        switch mishap {
        case .flippedBit: world.disk.corrupt(segment) { $0[70] ^= 1 }
        case .cutSegment: world.disk.corrupt(segment) { $0.removeLast($0.count / 2) }
        case .lostDirectory: try world.disk.removeTree(MetadataLog.directory)
        }
        try world.disk.makeDirectory("t0-0")
        return world
    }

    @Test(arguments: Mishap.allCases)
    func `ST7: a node with other voters begins without metadata, and does not vote`(
        _ mishap: Mishap
    ) throws {
        let world = try world(after: mishap)
        let before = world.broker.quorum.state.withLock { $0.node.local.key }
        try ClusterNodes(addresses: [.init(host: "n2", port: 9092)]).store(on: world.disk)
        try world.begin(clean: true)
        let node = world.broker.quorum.state.withLock { $0.node }
        #expect(world.broker.quorum.log.endOffset == .zero)
        #expect(node.local.key != before)
        #expect(!node.isVoter)
        let kept = world.disk.files.keys.contains { $0.hasSuffix("-stray/quorum-state") }
        #expect(kept == (mishap != .lostDirectory))
    }

    @Test(arguments: Mishap.allCases)
    func `a power loss before the next checkpoint does not keep the node from starting`(
        _ mishap: Mishap
    ) throws {
        let world = try world(after: mishap)
        world.configuration.quorum.bootstrapServers = [.init(host: "n2", port: 9092)]
        try world.begin(clean: true)
        try world.crash(.powerLoss)
        #expect(!world.broker.quorum.state.withLock { $0.node.isVoter })
    }

    @Test(arguments: Mishap.allCases)
    func `ST9: a broker alone refuses to start, and leaves the files`(_ mishap: Mishap) throws {
        let world = try world(after: mishap)
        let segments = { world.disk.files.filter { $0.key.hasSuffix(".log") } }
        let before = segments()
        #expect(throws: ClusterError.self) { try world.begin(clean: true) }
        #expect(segments() == before)
    }
}
