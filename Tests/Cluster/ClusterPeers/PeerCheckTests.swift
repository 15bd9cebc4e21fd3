import EventLoop
import KafkaMessages
import Syscalls
import Testing

@testable import ClusterPeers
@testable import ClusterFixtures

@Suite struct PeerCheckTests {
    /// A node that answers every vote with `number`; without an id it does not name itself.
    private func node(_ id: Int32?, answering number: Int16, isOtherCluster: Bool = false) throws
        -> ScriptedPeer
    {
        try ScriptedPeer { connection in
            var api = ApiVersionsResponse.ApiKeys()
            api.apiKey = VoteRequest.apiKey
            var versions = ApiVersionsResponse()
            versions.apiKeys = [api]
            versions.nodeId = id ?? -1
            versions.isOtherCluster = isOtherCluster
            try connection.answer(connection.next(), versions)
            var response = VoteResponse()
            response.errorCode = number
            while true { try connection.answer(connection.next(), response) }
        }
    }

    private func ask(
        _ peers: Peers, _ addresses: [PeerAddress],
        _ line: ConnectionKey = .init(to: .node(1), for: .quorum)
    ) throws -> Result<Int16, PeerFailure> {
        let answers = try Mailbox<Result<Int16, PeerFailure>>()
        peers.send(VoteRequest(), over: line, to: addresses, timeoutMs: 60_000) {
            answers.post($0.map(\.response.errorCode))
        }
        try answers.wait()
        return try #require(answers.drain().first)
    }

    private func place(of peer: ScriptedPeer) -> SocketAddress {
        SocketAddress(ip: .loopback4, port: peer.address.port)
    }

    private let name = PeerAddress(host: "pod1.test", port: 9092)

    @Test(arguments: [
        ConnectionKey.Purpose.quorum, .controller, .forwarding, .markers, .verification, .copies,
        .replication(0),
    ])
    func `no request goes to another node, and its name is resolved again`(
        purpose: ConnectionKey.Purpose
    ) throws {
        let wrong = try node(2, answering: 2)
        let right = try node(1, answering: 1)
        let known = Lock([place(of: wrong)])
        let peers = Peers(clientID: "test", resolver: { _ in known.withLock { $0 } })
        defer { peers.stop() }
        let line = ConnectionKey(to: .node(1), for: purpose)
        #expect(try ask(peers, [name], line) == .failure(.otherNode(2)))
        known.withLock { $0 = [place(of: right)] }
        #expect(try ask(peers, [name], line) == .success(1))
    }

    @Test func `the next address is tried if another node answers`() throws {
        let nodes = [
            try node(2, answering: 2), try node(1, answering: 3, isOtherCluster: true),
            try node(1, answering: 1),
        ]
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        #expect(try ask(peers, [nodes[1].address]) == .failure(.otherCluster))
        #expect(try ask(peers, nodes.map(\.address)) == .success(1))
    }

    @Test func `any node may answer for a server`() throws {
        let other = try node(2, answering: 2, isOtherCluster: true)
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        let line = ConnectionKey(to: .server(other.address), for: .quorum)
        #expect(try ask(peers, [other.address], line) == .success(2))
    }

    @Test func `a node that does not name itself is left when its name leads elsewhere`() throws {
        let old = try node(nil, answering: 2)
        let new = try node(nil, answering: 1)
        let known = Lock([place(of: old)])
        let peers = Peers(clientID: "test", resolver: { _ in known.withLock { $0 } })
        defer { peers.stop() }
        #expect(try ask(peers, [name]) == .success(2))
        known.withLock { $0 = [place(of: new)] }
        for _ in 0..<1000 {
            if try ask(peers, [name]) == .success(1) { break }
            Thread.sleep(milliseconds: 20)
        }
        #expect(try ask(peers, [name]) == .success(1))
    }
}
