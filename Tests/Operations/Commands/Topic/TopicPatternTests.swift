import Testing

@testable import AdminCommands
@testable import Commands

struct TopicPatternTests {
    @Test(arguments: [
        ("orders", false), ("a.b_c-1", false), ("orders.*", true), ("a|b", true), ("a b", true),
        ("käse", true),
    ])
    func `what cannot be a name is a regular expression`(text: String, isPattern: Bool) {
        #expect(TopicPattern.isPattern(text) == isPattern)
    }

    @Test func `topics are deleted by a pattern only if it is called one`() throws {
        #expect(throws: (any Error).self) { try Root.parsed(["topic", "delete", "test-*"]) }
        let command = try Root.parsed(["topic", "delete", "--matching", "test-.*"]) as? TopicDelete
        #expect(command?.matching == "test-.*")
    }
}
