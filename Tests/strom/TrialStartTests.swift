import ArgumentParser
import Commands
import Encoding
import KafkaProtocol
import Syscalls
import Testing

@testable import AdminCommands
@testable import strom

struct TrialStartTests {
    /// Starts and stops a broker, which has a user afterwards.
    private func use(_ directories: String, as user: String) throws {
        try StoppedBroker(#require(ServeOptions(["--data-dir", directories])), advice: "").add(
            user, "secret", PasswordOptions.parse([]))
    }

    @Test func `the directory with the metadata log comes first, and is required`() throws {
        let home = "/tmp/strom-trial-\(RandomBytes.integer())"
        defer { try? FileSystem.removeTree(home) }
        let first = "\(home)/a"
        let second = "\(home)/b"
        try use("\(first),\(second)", as: "alice")
        let trial = try TrialStart(of: [second, first], configFile: nil)
        #expect(trial.lines.last == "`strom serve --data-dir \(first),\(second)` can start on it")
        let failure = #expect(throws: Failure.self) {
            try TrialStart(of: [second], configFile: nil)
        }
        #expect(failure?.sentence.hasSuffix("\(second) has no metadata log") == true)
    }

    @Test func `a first start that left a metadata log and no identity is repeated`() throws {
        let path = "/tmp/strom-trial-\(RandomBytes.integer())"
        defer { try? FileSystem.removeTree(path) }
        let first = try StoppedBroker(#require(ServeOptions(["--data-dir", path])), advice: "")
        try first.run(failure: "") { _ in Offset.zero }
        try FileSystem.remove("\(path)/meta.properties")
        try use(path, as: "bob")
        #expect(try TrialStart(of: [path], configFile: nil).problems.isEmpty)

        // A user is data, so the directory no longer counts as that of a first start.
        try FileSystem.remove("\(path)/meta.properties")
        let failure = #expect(throws: Failure.self) { try use(path, as: "carol") }
        #expect(failure?.sentence.hasSuffix("meta.properties is missing") == true)
    }
}
