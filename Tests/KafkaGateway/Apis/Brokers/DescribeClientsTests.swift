import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import GatewayFixtures
@testable import KafkaGateway

@Suite struct DescribeClientsTests {
    private func survey(_ answer: @escaping @Sendable (DescribeClientsResponse) -> Void = { _ in })
        -> ClientSurvey
    {
        var request = DescribeClientsRequest()
        request.sampleMs = 1000
        return ClientSurvey(request, finish: answer)
    }

    @Test func `nothing is counted after the answer, and a long sample is refused`() throws {
        let world = try ApiWorld()
        #expect(try world.ask(DescribeClients.self).connections.count == 1)
        #expect(world.context.samples.isEmpty)
        let refusal = try world.ask(DescribeClients.self) { $0.sampleMs = 10_001 }
        #expect(refusal.errorCode == ErrorCode.invalidRequest.rawValue)
    }

    @Test func `one survey too many is refused, and the others go on`() throws {
        let loop = try ApiWorld().context
        let code = Lock<Int16>(0)
        for _ in 0..<TrafficSample.maxAtOnce { loop.begin(survey()) }
        let last = survey { response in code.withLock { $0 = response.errorCode } }
        loop.begin(last)
        loop.end(last, of: [], loops: 1)
        #expect(code.withLock { $0 } == ErrorCode.throttlingQuotaExceeded.rawValue)
        #expect(loop.samples.count == TrafficSample.maxAtOnce)
    }

    @Test func `clients that make up names fill a bounded list, which loses no request`() throws {
        let address = SocketAddress(ip: try #require(IPAddress("127.0.0.1")), port: 1)
        let sample = TrafficSample(for: survey())
        for number in 0..<3000 {
            let client = ConnectionInfo(listener: "A", localAddress: address, peerAddress: address)
            let name = "\(number)" + String(repeating: "x", count: 1000)
            client.facts.note(
                RequestHeader(apiKey: .metadata, apiVersion: 1, correlationID: 0, clientID: name),
                now: .now())
            sample.countRequest(of: client)
            sample.noteEnd(of: client, now: .now())
        }
        let listed = sample.result(for: [], now: .now()).connections
        #expect(listed.count == TrafficSample.maxClosed + 1)
        #expect(listed.map(\.requests).reduce(0, +) == 3000)
        #expect(listed.map(\.clientId.utf8.count).max() == 256)
    }
}
