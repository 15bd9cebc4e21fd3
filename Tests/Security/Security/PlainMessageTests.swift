import Security
import Testing

struct PlainMessageTests {
    private func login(_ token: String) throws -> PlainMessage {
        try PlainMessage(Array(token.utf8))
    }

    @Test(arguments: ["\0alice\0secret", "alice\0alice\0secret"])
    func `a token has the user and the password`(token: String) throws {
        let login = try login(token)
        #expect(login.user == "alice")
        try login.check(against: ["alice": "secret", "bob": "other"])
    }

    @Test(arguments: [
        "", "alice\0secret", "\0alice\0secret\0", "\0\0secret", "\0alice\0", "bob\0alice\0secret",
    ])
    func `a malformed token is refused`(token: String) {
        #expect(throws: SaslRefusal.self) { try login(token) }
    }

    @Test(arguments: [
        ["alice": "secre"], ["alice": "secrets"], ["alice": ""], ["bob": "secret"], [:],
    ])
    func `a wrong password and an unknown user are refused alike`(passwords: [String: String])
        throws
    {
        let login = try login("\0alice\0secret")
        #expect(throws: SaslRefusal.wrongPassword) { try login.check(against: passwords) }
    }

    @Test(arguments: [
        ([1, 2], [1, 2], true), ([1, 2], [1, 3], false), ([1, 1], [1], false), ([], [], true),
        ([], [0], false), ([0], [], false),
    ])
    func `secrets are the same if all bytes are`(given: [UInt8], secret: [UInt8], same: Bool) {
        #expect(isSame(given, secret) == same)
    }

    @Test(arguments: [0, 1, 7])
    func `CVE-2021-38153: all bytes of a guess are read, wherever it is wrong`(wrong: UInt8) {
        var count = 0
        let guess = (0..<8 as Range<UInt8>).lazy.map { place -> UInt8 in
            count += 1
            return place == wrong ? 1 : 0
        }
        let isRight = isSame(guess, Array(repeating: 0, count: 8))
        #expect(!isRight)
        #expect(count == 8)
    }
}
