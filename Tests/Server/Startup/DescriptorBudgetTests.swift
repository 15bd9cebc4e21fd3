import Configuration
import GatewayNetwork
import Syscalls
import Testing

@testable import Server

@Suite struct DescriptorBudgetTests {
    @Test(arguments: [(0, 512), (2_000, 268), (2_560, 0), (3_072, 0)])
    func `a journal gives way to connections`(connections: Int, segments: Int) throws {
        let budget = DescriptorBudget(limit: 4096)
        let ledger = ConnectionLedger(
            ConnectionLimits(BrokerConfiguration(), openFiles: 4096, memory: 1 << 30), loops: 1)
        budget.follow(ledger)
        let address = try #require(IPAddress("127.0.0.1"))
        for _ in 0..<connections { _ = ledger.admit(address) }
        #expect(budget.forJournalFile == segments)
    }
}
