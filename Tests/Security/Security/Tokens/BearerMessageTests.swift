import Security
import Testing

struct BearerMessageTests {
    private func read(_ message: String) throws -> BearerMessage {
        try BearerMessage(Array(message.replacing("^", with: "\u{1}").utf8))
    }

    @Test func `a message is read as it was written`() throws {
        let login = BearerMessage(token: "a.b-_~+/.c==", extensions: ["traceId": "4 2", "a": "=b"])
        let message = "n,,^auth=Bearer a.b-_~+/.c==^a==b^traceId=4 2^^"
        #expect(login.message == Array(message.replacing("^", with: "\u{1}").utf8))
        #expect(try BearerMessage(login.message) == login)
    }

    @Test(arguments: [
        ("n,,^auth=Bearer t^^", ""), ("n,,^auth=bearer   t^x=y^^", ""),
        ("n,a=al=2Cice,^x=y^auth=BEARER t^^", "al,ice"),
    ])
    func `a client can name its user`(message: String, user: String) throws {
        let login = try read(message)
        #expect((login.token, login.user) == ("t", user))
    }

    @Test(arguments: [
        "", "^", "n,,^^", "n,,^auth=Bearer t^", "n,,auth=Bearer t^^", "y,,^auth=Bearer t^^",
        "n,b=c,^auth=Bearer t^^", "n,,^auth=Basic t^^", "n,,^auth=Bearer ^^", "n,,^x=y^^",
        "n,,^auth=Bearer t^1=2^^", "n,,^auth=Bearer t^x=^^", "n,,^auth=Bearer t^^x=y^^",
        "n,,^auth=Bearer t^x=ä^^", "n,a==,^auth=Bearer t^^",
    ])
    func `a malformed message is refused`(message: String) {
        #expect(throws: SaslRefusal.malformedBearer) { try read(message) }
    }

    @Test func `an extension has a name of letters, and is not the token`() {
        #expect(BearerMessage.isExtension("logicalCluster", "lkc-1"))
        #expect(!BearerMessage.isExtension("auth", "x"))
        #expect(!BearerMessage.isExtension("a b", "x"))
        #expect(!BearerMessage.isExtension("a=b", "x"))
        #expect(!BearerMessage.isExtension("a", "x\u{1}"))
    }
}
