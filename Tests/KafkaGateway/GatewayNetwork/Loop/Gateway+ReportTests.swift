import KafkaProtocol
import Syscalls
import Telemetry
import Testing

@testable import GatewayNetwork
@testable import KafkaGateway
@testable import GatewayFixtures

@Suite(.serialized) struct GatewayReportTests {
    @Test func `requests are counted over all loops, with how long they took and waited`() throws {
        let gateway = try TestGateway(loops: 2, isMetered: true)
        let clients = try (0..<4).map { _ in try gateway.client() }
        for client in clients {
            try client.send(.heartbeat)
            _ = try client.answer()
        }
        try clients[0].send(.fetch, generation: 1, group: "waits", member: "30")
        _ = try clients[0].answer()
        let report = try #require(gateway.gateway.report())
        let heartbeats = try #require(report.apis[.heartbeat])
        #expect(heartbeats.requests == 4)
        #expect(heartbeats.serving.count == 4)
        #expect(heartbeats.requestBytes > 0)
        #expect(heartbeats.replyBytes > 0)
        #expect(heartbeats.waiting.count == 0)
        let fetch = try #require(report.apis[.fetch])
        #expect(fetch.requests == 1)
        #expect(fetch.waiting.count == 1)
        #expect(fetch.waiting.sum >= 25_000_000, "it waited 30 ms")
        #expect(report.apis[.produce] == nil)
        #expect(report.connections.values.reduce(0, +) == 4)
        #expect(report.connections.keys.map(\.listener) == ["PLAINTEXT"])
        #expect(report.connectionsOpened == 4)
    }

    @Test func `clients are counted by their id and address, and errors by their code`() throws {
        let gateway = try TestGateway(loops: 2, isMetered: true)
        for generation in [0, 0, 0, 25] as [Int32] {
            let client = try gateway.client()
            try client.send(.heartbeat, generation: generation)
            _ = try client.answer()
        }
        let report = try #require(gateway.gateway.report())
        let client = try #require(report.busiestClients.first)
        #expect(report.busiestClients.count == 1)
        #expect(client.client.address == "127.0.0.1")
        #expect(client.figures.requests == 4)
        #expect(client.figures.requestBytes == report.apis[.heartbeat]?.requestBytes)
        #expect(client.figures.replyBytes == report.apis[.heartbeat]?.replyBytes)
        #expect(client.figures.nanoseconds > 0)
        #expect(report.apis[.heartbeat]?.errors == [.unknownMemberId: 1])
    }

    @Test func `the pauses of throttled clients are counted`() throws {
        let gateway = try TestGateway(isMetered: true)
        let client = try gateway.client()
        try client.send(.leaveGroup, generation: 30)
        _ = try client.answer()
        try client.send(.leaveGroup, generation: 20, member: "silent")
        try client.send(.heartbeat)
        _ = try client.answer()
        let report = try #require(gateway.gateway.report())
        #expect(report.apis[.leaveGroup]?.throttled == 2)
        #expect(report.apis[.leaveGroup]?.throttledMs == 50)
        #expect(report.busiestClients.first?.figures.throttledMs == 50)
    }

    @Test func `where nobody asks for it nothing is counted`() throws {
        let gateway = try TestGateway()
        let client = try gateway.client()
        try client.send(.heartbeat)
        _ = try client.answer()
        let report = try #require(gateway.gateway.report())
        #expect(report.apis.isEmpty)
        #expect(report.connectionsOpened == 1)
    }

    @Test func `a gateway that serves no more does not answer`() throws {
        let gateway = try TestGateway()
        gateway.gateway.stop()
        gateway.gateway.join()
        #expect(gateway.gateway.report() == nil)
    }
}
