import ArgumentParser
import Commands
import Encoding
import Syscalls
import Testing

@testable import AdminCommands
@testable import strom

struct StoppedBrokerTests {
    @Test func `a user is added to a new directory, and to one that was used`() throws {
        let path = "/tmp/strom-stopped-\(RandomBytes.integer())"
        defer { try? FileSystem.removeTree(path) }
        let options = try PasswordOptions.parse([])
        for name in ["alice", "bob"] {
            try StoppedBroker(#require(ServeOptions(["--data-dir", path])), advice: "").add(
                name, "secret", options)
        }
        #expect(FileSystem.exists("\(path)/.kafka_cleanshutdown"))
        let failure = #expect(throws: Failure.self) {
            try StoppedBroker(#require(ServeOptions(["--data-dir", path])), advice: "").add(
                "bob", "x", options)
        }
        #expect(failure?.sentence.contains("user bob already exists") == true)
    }
}
