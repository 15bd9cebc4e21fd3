import Configuration
import Testing

@testable import Server

struct MemoryFitTests {
    @Test
    func `a gibibyte is enough for the default limits, but not with the console and the registry`()
    {
        func isTooSmall(_ services: [AdminService], machine: Int = 1 << 30) -> Bool {
            MemoryFit(
                ceiling: 256 << 20, state: 128 << 20, services: services, hasTier: true,
                machine: machine
            ).isTooSmall
        }
        #expect(!isTooSmall([.metrics]))
        #expect(isTooSmall([.metrics, .console, .registry]))
        #expect(!isTooSmall([.metrics, .console, .registry], machine: 0))
    }
}
