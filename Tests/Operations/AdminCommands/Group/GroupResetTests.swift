import Administration
import Testing

@testable import AdminCommands
@testable import Commands

struct GroupResetTests {
    @Test func `a negative shift is no flag`() throws {
        let arguments = ["group", "reset", "g", "--topic", "t:0,2", "--shift-by", "-10"]
        let command = try Root.parsed(arguments) as? GroupReset
        #expect(command?.shiftBy == -10)
        #expect(command?.topics.topic == [TopicSelection(topic: "t", partitions: [0, 2])])
        #expect(command?.execute == false)
    }

    @Test(arguments: [
        ["--topic", "t", "--to-time", "2026-12-01T10:00"], ["--topic", "t", "--by-duration", "1h"],
        ["--all-topics", "--to-current", "--export"], ["--from-file", "f"],
        ["--topic", "t", "--to-datetime", "2026-12-01T10:00:00.000", "--dry-run"],
    ])
    func `each way to say the new offsets is understood`(arguments: [String]) throws {
        _ = try Root.parsed(["group", "reset", "g"] + arguments)
        _ = try Root.parsed(["group", "reset", "--all-groups"] + arguments)
    }

    @Test(arguments: [
        ["--to-latest"], ["--topic", "t"], ["--topic", "t", "--to-latest", "--to-earliest"],
        ["--topic", "t", "--all-topics", "--to-latest"], ["--topic", "t", "--to-offset", "-1"],
        ["--topic", "t", "--by-duration", "1"], ["--topic", "t:", "--to-latest"],
        ["--topic", "t", "--to-time", "2026-02-30"], ["--from-file", "f", "--to-latest"],
        ["--topic", "t", "--to-latest", "--execute", "--dry-run"],
    ])
    func `what makes no sense is a mistake of usage`(arguments: [String]) {
        #expect(throws: (any Error).self) { try Root.parsed(["group", "reset", "g"] + arguments) }
    }
}
