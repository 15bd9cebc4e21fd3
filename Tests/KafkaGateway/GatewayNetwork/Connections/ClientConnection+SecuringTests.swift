import Configuration
import GatewayNetwork
import KafkaClient
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import ServiceApis
import Syscalls
import TLS
import Testing

@testable import GatewayFixtures

@Suite struct ClientConnectionSecuringTests {
    private let authority: IssuedCertificate
    private let tls: ListenerTLS

    init() throws {
        var request = IssuedCertificate.Request("CN=authority")
        request.isAuthority = true
        authority = try IssuedCertificate(request)
        request = IssuedCertificate.Request("CN=broker")
        request.hosts = ["127.0.0.1"]
        let own = try IssuedCertificate(request, signedBy: authority)
        var configuration = TLSConfiguration()
        configuration.key = .init("key", .text(own.key))
        configuration.certificates = .init("chain", .text(own.certificate))
        tls = try ListenerTLS(configuration)
    }

    private func connect(_ gateway: TestGateway) throws -> BrokerConnection {
        var configuration = TLSConfiguration()
        configuration.trusted = [.init("trust", .text(authority.certificate))]
        return try BrokerConnection(
            to: BootstrapAddress(host: "127.0.0.1", port: gateway.address.port),
            as: ClientIdentity(id: "test", software: "test", version: "1"),
            security: ClientSecurity(tls: try TLSContext(configuration, for: .client)),
            timeoutMs: 10_000)
    }

    @Test func `requests and answers are encrypted`() throws {
        let gateway = try TestGateway(serving: .withServices, tls: tls)
        let connection = try connect(gateway)
        for _ in 0..<3 {
            #expect(try connection.ask(MetadataRequest()).brokers.count == 1)
        }
    }

    @Test func `a large request arrives whole, and so does its answer`() throws {
        let gateway = try TestGateway(serving: .withServices, tls: tls)
        let connection = try connect(gateway)
        var request = MetadataRequest()
        request.allowAutoTopicCreation = false
        request.topics = (0..<20_000).map { number in
            var topic = MetadataRequest.Topics()
            topic.name = "a-topic-that-is-not-there-\(number)"
            return topic
        }
        let answer = try connection.ask(request)
        #expect(answer.topics.count == 20_000)
        #expect(answer.topics.last?.name == "a-topic-that-is-not-there-19999")
    }

    @Test func `a client without TLS is disconnected`() throws {
        let gateway = try TestGateway(serving: .withServices, tls: tls)
        #expect {
            try BrokerConnection(
                to: BootstrapAddress(host: "127.0.0.1", port: gateway.address.port),
                as: ClientIdentity(id: "test", software: "test", version: "1"), timeoutMs: 10_000)
        } throws: { error in
            if case .notSecure? = error as? ClientError { true } else { false }
        }
    }

    @Test func `a handshake that stalls ends in time`() throws {
        let gateway = try TestGateway(serving: .withServices, tls: tls) { configuration in
            configuration.connections.maxIdleMs = 100
        }
        let silent = try gateway.client()
        let slow = try gateway.client()
        // The head of a handshake record that does not go on.
        try slow.send([0x16, 3, 1, 2, 0, 1])
        #expect(try silent.receive() == nil)
        #expect(try slow.receive() == nil)
    }
}
