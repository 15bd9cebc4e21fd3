import Administration
import KafkaClient
import RecordText
import Testing
import UserInput

@testable import Commands

struct ConsumeTests {
    private func consume(_ arguments: String...) throws -> Consume {
        try #require(try Root.parsed(["consume"] + arguments) as? Consume)
    }

    @Test func `a place before the end is no flag`() throws {
        #expect(try consume("t", "--from", "-10").from == .beforeEnd(10))
        #expect(try consume("t").from == nil)
    }

    @Test func `the isolation level has Kafka's names`() throws {
        #expect(try consume("t").isolationLevel == nil)
        let committed = try consume("t", "--isolation-level", "read_committed")
        #expect(committed.isolationLevel == .readCommitted)
    }

    @Test func `an idle time is in seconds, as all times to wait are`() throws {
        #expect(try consume("t", "--idle-timeout", "5").idleTimeout?.milliseconds == 5000)
        #expect(try consume("t", "--timeout-ms", "900").idleTimeout?.milliseconds == 900)
    }

    @Test(arguments: [
        ["consume"], ["consume", "t", "--matching", "t.*"],
        ["consume", "t", "--follow", "--to", "end"], ["consume", "t", "--count", "-1"],
        ["consume", "t", "--format", "csv"], ["consume", "t", "--format", "%x"],
        ["consume", "t", "--isolation-level", "committed"],
        ["consume", "t", "--group", "g", "--partition", "0"],
        ["consume", "t", "--property", "print.nothing=true"],
        ["consume", "t", "--from", "2026-02-30"],
    ])
    func `what makes no sense is a mistake of usage`(arguments: [String]) {
        #expect(throws: (any Error).self) { try Root.parsed(arguments) }
    }
}
