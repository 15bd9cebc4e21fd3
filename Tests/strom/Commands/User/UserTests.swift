import Administration
import Commands
import Encoding
import KafkaClient
import Security
import Testing

@testable import AdminCommands
@testable import strom

struct UserTests {
    @Test func `a password is set for both mechanisms, or for those that are named`() throws {
        let all = try #require(try Root.parsed(["user", "add", "a"]) as? UserAdd)
        #expect(all.password.mechanisms == [.scramSHA256, .scramSHA512])
        #expect(all.password.iterations == 4096)
        let one = try Root.parsed(["user", "add", "a", "--mechanism", "scram-sha-512"])
        #expect((one as? UserAdd)?.password.mechanisms == [.scramSHA512])
    }

    @Test(arguments: [
        ["add"], ["add", "a", "--iterations", "4095"], ["add", "a", "--mechanism", "PLAIN"],
        ["add", "a", "--password", "secret"], ["delete"], ["password"],
    ])
    func `a mistake is not understood`(arguments: [String]) {
        #expect(throws: (any Error).self) { try Root.parsed(["user"] + arguments) }
    }

    @Test func `a user is shown with the mechanisms`() {
        let user = UserPasswords("a", [.scramSHA512: 4096, .scramSHA256: 5000])
        #expect(
            user.json.text
                == #"{"name":"a","mechanisms":["SCRAM-SHA-256","SCRAM-SHA-512"]}"#)
    }
}
