import Encoding
import Security
import Testing

struct ScramClientTests {
    /// RFC 7677, section 3.
    private static let serverFirst =
        "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096"

    private func client() throws -> ScramClient {
        let random = try #require(Base64.bytes("rOprNGfwEbeRWgbNEkqO"))
        return ScramClient(user: "user", password: "pencil", random: random, .sha256)
    }

    @Test func `the messages are those of RFC 7677`() throws {
        var client = try client()
        #expect(client.firstMessage == Array("n,,n=user,r=rOprNGfwEbeRWgbNEkqO".utf8))
        let proof = try client.prove(to: Array(Self.serverFirst.utf8))
        #expect(
            String(decoding: proof, as: UTF8.self)
                == "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,"
                + "p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=")
        try client.check(Array("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=".utf8))
    }

    @Test(arguments: [
        "", "r=other,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096",
        "r=rOprNGfwEbeRWgbNEkqO,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096",
        "r=rOprNGfwEbeRWgbNEkqOx,s=,i=4096", "r=rOprNGfwEbeRWgbNEkqOx,s=W22Z,i=4095",
        "r=rOprNGfwEbeRWgbNEkqOx,s=W22Z,i=2000000000", "r=rOprNGfwEbeRWgbNEkqOx,s=W22Z,i=x",
    ])
    func `CVE-2026-10143: a broker with another message gets no proof`(message: String) throws {
        var client = try client()
        #expect(throws: ScramClient.ServerProofError.self) {
            try client.prove(to: Array(message.utf8))
        }
    }

    @Test(arguments: ["", "v=", "v=6rri", "e=other-error"])
    func `a broker that does not know the password is not trusted`(message: String) throws {
        var client = try client()
        _ = try client.prove(to: Array(Self.serverFirst.utf8))
        #expect(throws: ScramClient.ServerProofError.self) { try client.check(Array(message.utf8)) }
    }
}
