import Encoding
import Security
import Testing

struct ScramUserTests {
    private let salt = Array("0123456789abcdef".utf8)

    @Test func `a user has a password, or one that was salted`() throws {
        let password = try ScramUser.list("SCRAM-SHA-256=[name=alice,password=secret]")
        let credential = ScramCredential(password: "secret", salt: salt, .sha256)
        #expect(password.map(\.name) == ["alice"])
        #expect(password.first?.credential(random: salt) == credential)
        let salted = HashFunction.sha256.key(of: Array("secret".utf8), salt: salt, iterations: 4096)
        let text =
            "SCRAM-SHA-256=[name=\"alice\",iterations=4096,salt=\"\(Base64.text(salt))\","
            + "saltedpassword=\(Base64.text(salted))]"
        #expect(try ScramUser.list(text).first?.credential(random: []) == credential)
    }

    @Test(arguments: ["", ",", ";", "\n", "; "])
    func `several users stand one after the other`(separator: String) throws {
        let users = [
            "SCRAM-SHA-256=[name=a,password=x]y]", "SCRAM-SHA-512=[name=b,password=SCRAM-SHA-1]",
        ]
        let found = try ScramUser.list(users.joined(separator: separator) + separator)
        #expect(found.map(\.name) == ["a", "b"])
        #expect(found.map(\.mechanism) == [.scramSHA256, .scramSHA512])
        let credential = ScramCredential(password: "x]y", salt: salt, .sha256)
        #expect(found.first?.credential(random: salt) == credential)
    }

    @Test(arguments: [
        "x", "SCRAM-SHA-512", "SCRAM-SHA-512=", "SCRAM-SHA-512=[", "SCRAM-SHA-512=[]",
        "PLAIN=[name=a,password=hidden]", "SCRAM-SHA-512=[password=hidden]",
        "SCRAM-SHA-512=[name=a]", "SCRAM-SHA-512=[name=a,saltedpassword=hidden]",
        "SCRAM-SHA-512=[name=a,password=hidden,salt=!]",
        "SCRAM-SHA-512=[name=a,password=hidden,iterations=1]",
        "SCRAM-SHA-512=[name=a,password=hidden,color=red]",
        "SCRAM-SHA-512=[name=a,password=x,hidden]",
    ])
    func `a mistake is named without the secret`(text: String) {
        do {
            _ = try ScramUser.list(text)
            Issue.record("it was accepted")
        } catch {
            #expect(!error.reason.contains("hidden"))
        }
    }
}
