import Security
import Testing

struct ScramServerTests {
    private static let functions = [HashFunction.sha256, .sha512]
    private let salt = Array("0123456789abcdef".utf8)

    /// Lets a client log in.
    private func logIn(
        _ function: HashFunction, user: String = "alice", password: String = "secret",
        as credential: ScramCredential, change: (String) -> String = { $0 }
    ) throws {
        var client = ScramClient(user: user, password: password, random: [1, 2, 3], function)
        var server = try ScramServer(client.firstMessage, function)
        #expect(server.user == user)
        #expect(!server.usesToken)
        let proof = try client.prove(to: server.challenge(credential, random: [4, 5, 6]))
        let changed = change(String(decoding: proof, as: UTF8.self))
        try client.check(try server.finish(Array(changed.utf8)))
    }

    @Test(arguments: functions, ["alice", "a,b=c", "ä"])
    func `client and broker prove to each other that they know the password`(
        function: HashFunction, user: String
    ) throws {
        let credential = ScramCredential(password: "sécret", salt: salt, function)
        try logIn(function, user: user, password: "sécret", as: credential)
    }

    @Test(arguments: functions)
    func `a wrong password and an unknown user are refused alike`(function: HashFunction) {
        let credential = ScramCredential(password: "other", salt: salt, function)
        #expect(throws: SaslRefusal.wrongProof) { try logIn(function, as: credential) }
        let nobody = ScramCredential(ofNobody: "alice", secret: "cluster", function)
        #expect(nobody == ScramCredential(ofNobody: "alice", secret: "cluster", function))
        #expect(nobody.salt != ScramCredential(ofNobody: "bob", secret: "cluster", function).salt)
        #expect(throws: SaslRefusal.wrongProof) { try logIn(function, as: nobody) }
    }

    @Test(arguments: [
        ("c=biws", "c=eSws"), ("r=", "r=x"), ("p=", "q="), ("c=biws,", ""), (",p=", ",p=!"),
    ])
    func `CVE-2024-56128: a proof for another dialogue is refused`(
        part: String, replacement: String
    ) {
        let credential = ScramCredential(password: "secret", salt: salt, .sha256)
        #expect(throws: SaslRefusal.self) {
            try logIn(.sha256, as: credential) { proof in
                proof.replacing(part, with: replacement, maxReplacements: 1)
            }
        }
    }

    @Test(arguments: [
        "", "n", "n,,", "n,,n=a", "n,,r=a,n=b", "n,,n=,r=a", "n,,n=a,r=", "n,,n=a=b,r=c",
        "p=x,,n=a,r=b",
        "y,,n=a,r=b", "n,a=b,n=a,r=c", "n,,m=x,n=a,r=b",
    ])
    func `a malformed first message is refused`(message: String) {
        #expect(throws: SaslRefusal.self) { try ScramServer(Array(message.utf8), .sha256) }
    }

    @Test(arguments: ["n,,n=a,r=b,tokenauth=true", "n,a=a,n=a,r=b,x=y,tokenauth=TRUE"])
    func `a delegation token is announced by an extension`(message: String) throws {
        #expect(try ScramServer(Array(message.utf8), .sha256).usesToken)
    }
}
