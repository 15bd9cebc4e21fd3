import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterReplication
@testable import Telemetry
@testable import ClusterFixtures

@Suite struct DiskMonitorTests {
    @Test func `logs that cannot be opened are an alert until they return`() throws {
        let world = try LocalBroker_DirectoriesTests.World()
        try world.broker.create("t", partitions: 3)
        for index: Int32 in 0..<3 {
            try world.broker.append(["a"], to: world.broker.replica("t", index))
        }
        world.tick(2)
        #expect(world.broker.broker.stop())
        for name in ["t-0", "t-2"] {
            world.broker.disk.refuse(Refusal(of: [.list], with: .tooManyOpenFiles, suffix: name))
        }
        try world.broker.begin(clean: true)
        world.tick(2)
        let alerts = world.broker.broker.alerts
        #expect(
            alerts.all(of: .offlineLogs).map(\.problem) == ["cannot use the log of t-0 and 1 more"])
        world.broker.disk.heal()
        world.tick(3)
        #expect(alerts.all(of: .offlineLogs).isEmpty)
    }
}
