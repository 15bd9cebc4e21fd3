import Bytes
import Configuration
import SimulationCore
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterMetadata
@testable import ClusterRaft
@testable import ClusterFixtures

@Suite struct QuorumRecoveryTests {
    private static let directory = Uuid(high: 7, low: 7)

    private func environment(on disk: SimulatedDisk) -> BrokerEnvironment {
        BrokerEnvironment(
            disk: disk, clusterID: "4L6g3nShT-eMCtK--X86sw", directoryID: Self.directory,
            wasStoppedClean: false,
            endpoints: [Endpoint(name: "PLAINTEXT", host: "a", port: 9092, securityProtocol: 0)])
    }

    @Test func `a voter of three that is left leads alone afterwards, with all topics`() throws {
        let world = try BrokerWorld()
        for name in ["a", "b"] { try world.create(name) }
        #expect(world.broker.stop())
        // From now on the settings name two voters more, which do not run.
        var configuration = world.configuration
        for id in 1...3 as ClosedRange<Int32> {
            configuration.quorum.voters[id] = .init(host: "node\(id)", port: 9093)
        }
        func start() throws -> LocalBroker {
            try LocalBroker.start(
                environment(on: world.disk), configuration: configuration,
                random: SeededGenerator(seed: 9), now: world.now, threads: false)
        }
        let waiting = try start()
        #expect(!waiting.isServing)
        _ = waiting.stop()

        let recovery = try QuorumRecovery(
            environment(on: world.disk), configuration, now: world.now)
        #expect(recovery.topicCount == 2)
        #expect(recovery.lastChange != nil)
        #expect(recovery.partitionsElsewhere == [])
        #expect(recovery.partitionsBehind == [])
        try recovery.run(now: world.now)

        let broker = try start()
        #expect(broker.isServing)
        #expect(broker.image.topics.sortedNames == ["a", "b"])
        #expect(broker.quorum.describe(now: world.now).voters.map(\.id) == [1])
    }
}
