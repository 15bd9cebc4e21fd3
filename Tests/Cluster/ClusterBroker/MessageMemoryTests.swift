import Configuration
import Syscalls
import Telemetry
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

/// There is memory for the messages that the settings allow, or the settings are refused.
@Suite struct MessageMemoryTests {
    private static let mib = 1 << 20

    @Test(arguments: [
        (machine: 0, ceiling: 64), (machine: 96, ceiling: 64), (machine: 512, ceiling: 128),
        (machine: 1600, ceiling: 400), (machine: 24_000, ceiling: 400),
    ])
    func `the ceiling grows with the machine, up to what Kafka's largest request needs`(
        machine: Int, ceiling: Int
    ) {
        let ledger = MemoryLedger(BrokerConfiguration(), of: machine * Self.mib)
        #expect(ledger.ceiling == ceiling * Self.mib)
        #expect(ledger.maxRequestBytes == ceiling * Self.mib / 4)
    }

    @Test func `it follows larger messages, up to half of the machine, and does not shrink`() {
        let configuration = BrokerConfiguration()
        let ledger = MemoryLedger(configuration, of: 512 * Self.mib)
        let messages = MessageMemory(configuration, ledger, Logs.silent)
        messages.makeRoom(forMessagesOf: 1_048_588)
        #expect(ledger.ceiling == 128 * Self.mib)
        messages.makeRoom(forMessagesOf: 50 * Self.mib)
        #expect(ledger.maxRequestBytes >= 50 * Self.mib)
        #expect(ledger.ceiling < 201 * Self.mib)
        messages.makeRoom(forMessagesOf: Int(Int32.max))
        #expect(ledger.ceiling == 256 * Self.mib)
        messages.makeRoom(forMessagesOf: 1)
        #expect(ledger.ceiling == 256 * Self.mib)
    }

    @Test func `a ceiling that was given stays as it is`() {
        var configuration = BrokerConfiguration()
        configuration.memory.maxBytes = Int64(16 * Self.mib)
        let ledger = MemoryLedger(configuration, of: 24 << 30)
        MessageMemory(configuration, ledger, Logs.silent).makeRoom(forMessagesOf: 50 * Self.mib)
        #expect(ledger.ceiling == 16 * Self.mib)
    }

    @Test func `messages for which the memory that was given is too small are refused`() throws {
        let world = try BrokerWorld { $0.memory.maxBytes = Int64(64 * Self.mib) }
        func set(_ bytes: Int, of resource: ConfigResource) throws -> ClusterError? {
            let name = resource.kind == .topic ? "max.message.bytes" : "message.max.bytes"
            let decision = try world.broker.controller.incrementalAlterConfigs(
                [.init(resource, [ConfigChange(name, .set, "\(bytes)")])], now: world.now)
            world.settle()
            return decision.value[0].error
        }
        try world.create("t")
        for resource in [ConfigResource.topic("t"), .allBrokers, .broker(1)] {
            #expect(try set(15 * Self.mib, of: resource) == nil)
            let refusal = try #require(try set(17 * Self.mib, of: resource))
            #expect(refusal.message.contains("needs strom.memory.bytes=71319552"))
            #expect(try set(14 * Self.mib, of: resource) == nil)
        }
        #expect(throws: ClusterError.self) {
            try world.create("large", configs: [("max.message.bytes", "50000000")])
        }
    }

    @Test func `what was allowed before may be lowered, though it stays too much`() throws {
        let world = try BrokerWorld()
        try world.create("t", configs: [("max.message.bytes", "50000000")])
        world.configuration.memory.maxBytes = Int64(64 * Self.mib)
        try world.restart()
        for (bytes, isTaken) in [(40_000_000, true), (45_000_000, false), (1000, true)] {
            let decision = try world.broker.controller.incrementalAlterConfigs(
                [.init(.topic("t"), [ConfigChange("max.message.bytes", .set, "\(bytes)")])],
                now: world.now)
            world.settle()
            #expect((decision.value[0].error == nil) == isTaken)
        }
    }
}
