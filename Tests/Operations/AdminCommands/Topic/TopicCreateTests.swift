import Administration
import Testing
import UserInput

@testable import AdminCommands
@testable import Commands

struct TopicCreateTests {
    @Test func `the brokers of each partition are written as for Kafka's tool`() throws {
        #expect(try ReplicaAssignment("1:2,2:3").brokers == [[1, 2], [2, 3]])
        for wrong in ["", "1:", "1;2", "a"] {
            #expect(throws: InputError.self) { try ReplicaAssignment(wrong) }
        }
        #expect(throws: (any Error).self) {
            try Root.parsed(["topic", "create", "t", "--replica-assignment", "1", "-p", "2"])
        }
    }
}
