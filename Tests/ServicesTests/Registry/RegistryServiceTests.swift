import Simulation
import Testing

@Suite struct RegistryServiceTests {
    @Test(arguments: [4, 5] as [UInt64])
    func `no id is given twice through faults, and each node serves each schema (SR1, SR2)`(
        seed: UInt64
    ) throws {
        try ClusterWorld(seed: seed, hasRegistry: true).run(steps: 30)
    }
}
