import Configuration
import KafkaMessages
import Security
import Testing

@testable import ClusterBroker
@testable import Mirroring

@Suite struct MirrorSourceTests {
    @Test func `a broker gets the login of the command`() {
        var source = MirrorSource()
        #expect(source.login == nil)
        #expect(source.encryption == nil)
        let login = SaslCredentials(token: "secret", extensions: ["cluster": "a"])
        source.login = login
        #expect(source.login == login)
    }

    @Test func `a broker gets certificates, and no path to read`() throws {
        var given = TLSConfiguration()
        let pem = Array("-----BEGIN CERTIFICATE-----".utf8)
        given.trusted = [.init("ssl.ca.location", .bytes(pem))]
        given.versions = 13...13
        given.checksHost = false
        var source = MirrorSource()
        try source.encrypt(with: given)
        given.trusted = [.init("--from-config", .bytes(pem))]
        #expect(source.encryption == given)
    }

    @Test func `versions of TLS that contradict each other give a range`() {
        var source = MirrorSource()
        source.tls.oldestVersion = 99
        source.tls.newestVersion = -4
        #expect(source.encryption?.versions == 12...12)
    }
}
