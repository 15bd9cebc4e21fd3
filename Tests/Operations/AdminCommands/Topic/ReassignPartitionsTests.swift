import Testing

@testable import AdminCommands
@testable import Commands

struct ReassignPartitionsTests {
    private func parsed(_ options: String) throws -> ReassignPartitions? {
        let words = "kafka-reassign-partitions.sh \(options)".split(separator: " ").map(String.init)
        return try Root.parsed(words) as? ReassignPartitions
    }

    @Test func `the list of brokers has their ids, and not the addresses to connect to`() throws {
        let command = try parsed(
            "--broker-list 1,2 --bootstrap-server b:1 --generate --topics-to-move-json-file t")
        #expect(command?.brokerList?.ids == [1, 2])
        #expect(command?.options.bootstrap == "b:1")
    }

    @Test(arguments: [("-1", -1), ("5000", 5000), ("5KB", 5000)])
    func `a throttle is written as for either tool`(text: String, rate: Int) throws {
        let command = try parsed("--execute --reassignment-json-file f --throttle \(text)")
        #expect(command?.throttle == Int64(rate))
    }

    @Test(arguments: [
        "--generate", "--generate --broker-list 1", "--verify --preserve-throttles",
        "--verify --execute --reassignment-json-file f", "--list --throttle 5",
    ])
    func `one action is needed, with its options`(options: String) {
        #expect(throws: (any Error).self) { try parsed(options) }
    }
}
