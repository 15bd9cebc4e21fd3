import EventLoop
import KafkaMessages
import KafkaProtocol
import Syscalls
import Telemetry
import Testing

@testable import ClusterPeers
@testable import ClusterRaft
@testable import Raft
@testable import ClusterFixtures

@Suite struct PeerTransportTests {
    /// Sends a request to the peer, and waits for the answer.
    private func ask(
        _ request: RaftRequest, of peer: PeerAddress, as receiver: Receiver = .node(voter.key.id)
    ) throws -> QuorumAnswer {
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        let locator = NodeLocator(
            peers: peers, identity: WireTrip.identity, own: nil, servers: [], timeoutMs: 60_000,
            clock: { .now() }, log: Logs.silent)
        let transport = PeerTransport(
            peers: peers, identity: WireTrip.identity, locator: locator, bootstrapServers: [peer],
            timeoutMs: 60_000)
        let endpoint = VoterEndpoint(listener: "controller", host: peer.host, port: peer.port)
        let nobody = try ScriptedPeer.nobody()
        let other = VoterEndpoint(listener: "OTHER", host: nobody.host, port: nobody.port)
        let outgoing = OutgoingRequest(
            id: CorrelationID(rawValue: 1), receiver: receiver,
            endpoints: receiver == .bootstrapServer(0) ? [] : [other, endpoint], request: request)
        let answers = try Mailbox<QuorumAnswer>()
        transport.send(outgoing) { answers.post($0) }
        try answers.wait()
        return try #require(answers.drain().first)
    }

    private static let voter = Voter.example(1)

    private func vote(isPreVote: Bool) -> RaftRequest {
        .vote(
            RaftRequest.Vote(
                epoch: Epoch(rawValue: 7), candidate: Voter.example(2).key, log: .zero,
                isPreVote: isPreVote, voter: Self.voter.key))
    }

    /// A node that offers one API and answers it.
    private func peer(
        _ api: Int16, _ versions: ClosedRange<Int16>, _ response: some ResponseMessage
    ) throws -> ScriptedPeer {
        try ScriptedPeer { connection in
            try connection.offer((api, versions))
            while true { try connection.answer(connection.next(), response) }
        }
    }

    @Test func `a request reaches a node by the quorum's listener, and a bootstrap server`() throws
    {
        let reply = RaftReply(.vote(isGranted: true), leadership: WireTrip.leadership)
        let peer = try peer(
            VoteRequest.apiKey, 0...2, VoteRequest.response(reply, from: WireTrip.identity))
        for receiver in [Receiver.node(Self.voter.key.id), .bootstrapServer(0)] {
            #expect(
                try ask(vote(isPreVote: false), of: peer.address, as: receiver)
                    == .reply(reply, payload: []))
        }
    }

    @Test func `a refused connection is told from a lost one`() throws {
        let lost = try ScriptedPeer { _ in }
        #expect(
            try ask(vote(isPreVote: false), of: ScriptedPeer.nobody())
                == .disconnected(isRefused: true))
        #expect(
            try ask(vote(isPreVote: false), of: lost.address) == .disconnected(isRefused: false))
    }

    @Test func `what an older node does not know does not stop Raft`() throws {
        let peer = try peer(VoteRequest.apiKey, 0...1, VoteRequest.refusal(.invalidRequest))
        #expect(
            try ask(vote(isPreVote: true), of: peer.address) == .reply(.vote(isGranted: true), nil))
        #expect(
            try ask(.updateVoter(Self.voter, epoch: .zero), of: peer.address) == .reply(.done, nil))
        #expect(try ask(.removeVoter(Self.voter.key), of: peer.address) == .malformed)
    }

    @Test func `the levels of kraft version come from the supported features`() throws {
        var feature = ApiVersionsResponse.SupportedFeatures()
        feature.name = "kraft.version"
        feature.maxVersion = 1
        for (features, levels) in [([feature], 0...1), ([], 0...0)] as [(_, ClosedRange<Int16>)] {
            let peer = try ScriptedPeer { connection in
                try connection.offer((ApiVersionsRequest.apiKey, 0...4))
                var response = ApiVersionsResponse()
                response.supportedFeatures = features
                try connection.answer(connection.next(), response)
                connection.waitForEnd()
            }
            #expect(try ask(.versions, of: peer.address) == .reply(.versions(levels), nil))
        }
    }
}
