import ArgumentParser
import Encoding
import Security
import Syscalls
import Testing

@testable import AdminCommands
@testable import Commands

struct PasswordChangesTests {
    private func changes(_ value: String, _ target: String...) throws -> PasswordChanges {
        try PasswordChanges(
            set: [KeyValue(key: "SCRAM-SHA-512", value: value)], deleted: ["producer_byte_rate"],
            of: QuotaTarget.parse(target))
    }

    @Test func `a password can have commas and equals signs`() throws {
        let plain = try changes("password=a,b=c", "--user", "u")
        #expect(plain.set.map(\.password) == ["a,b=c"])
        #expect(plain.deleted.isEmpty)
        #expect(plain.set.map(\.iterations) == [4096])
        let strong = try changes("iterations=8192,password=a", "--user", "u")
        #expect(strong.set.map(\.iterations) == [8192])
    }

    @Test(arguments: ["hidden", "password=", "iterations=1,password=hidden", "iterations=,hidden"])
    func `a wrong password is refused, and not repeated`(value: String) {
        let failure = #expect(throws: Failure.self) { try changes(value, "--user", "u") }
        #expect(failure?.text.contains("hidden") == false)
    }

    @Test func `only a user with a name has passwords`() {
        #expect(throws: Failure.self) { try changes("password=a", "--default-user") }
        #expect(throws: Failure.self) { try changes("password=a", "--user", "u", "--client", "c") }
    }
}
