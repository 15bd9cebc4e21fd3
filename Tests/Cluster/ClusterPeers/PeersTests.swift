import Bytes
import EventLoop
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterPeers
@testable import ClusterFixtures

@Suite struct PeersTests {
    private typealias Connection = ScriptedConnection
    /// The error code of a response, by which the tests tell responses from each other.
    private typealias Answer = Result<Int16, PeerFailure>

    private static let vote = (key: VoteRequest.apiKey, versions: 0...2 as ClosedRange<Int16>)

    private static func response(_ number: Int) -> VoteResponse {
        var response = VoteResponse()
        response.errorCode = Int16(number)
        return response
    }

    /// Sends a request and waits for its end.
    private func ask(
        _ peers: Peers, _ addresses: [PeerAddress], _ purpose: ConnectionKey.Purpose = .quorum,
        timeoutMs: Int64 = 60_000, minimumVersion: Int16 = 0
    ) throws -> Answer {
        let answers = try Mailbox<Answer>()
        peers.send(
            VoteRequest(), over: ConnectionKey(to: .node(1), for: purpose), to: addresses,
            timeoutMs: timeoutMs, minimumVersion: minimumVersion
        ) { answers.post($0.map(\.response.errorCode)) }
        return try answers.take(1)[0]
    }

    /// A node that answers every vote with this number.
    private func peer(answering number: Int) throws -> ScriptedPeer {
        try ScriptedPeer { connection in
            try connection.offer(Self.vote)
            while true { try connection.answer(connection.next(), Self.response(number)) }
        }
    }

    @Test func `a probe without certificates sends nothing to a listener with TLS`() throws {
        let peer = try peer(answering: 7)
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        #expect(try ask(peers, [peer.address], .brokerProbe(usesTLS: false)) == .success(7))
        let purpose = ConnectionKey.Purpose.brokerProbe(usesTLS: true)
        #expect(try ask(peers, [peer.address], purpose) == .failure(.disconnected))
        #expect(try ask(peers, [try ScriptedPeer.nobody()], purpose) == .failure(.refused))
    }

    // MARK: Versions

    @Test func `a request is sent in the newest version that both nodes know`() throws {
        let peer = try ScriptedPeer { connection in
            try connection.offer((VoteRequest.apiKey, 0...1))
            while true {
                let request = try connection.next()
                try connection.answer(request, Self.response(Int(request.version)))
            }
        }
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        #expect(try ask(peers, [peer.address]) == .success(1))
        #expect(try ask(peers, [peer.address], minimumVersion: 2) == .failure(.unsupported))
        #expect(try ask(peers, [peer.address], minimumVersion: 1) == .success(1))
    }

    @Test func `a node that knows only version 0 of ApiVersions is asked again`() throws {
        let peer = try ScriptedPeer { connection in
            let first = try connection.next()
            var refusal = ApiVersionsResponse()
            refusal.errorCode = ErrorCode.unsupportedVersion.rawValue
            let old = Connection.Request(
                apiKey: first.apiKey, version: 0, correlationID: first.correlationID)
            try connection.answer(old, refusal)
            try connection.offer(Self.vote)
            try connection.answer(connection.next(), Self.response(5))
            connection.waitForEnd()
        }
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        #expect(try ask(peers, [peer.address]) == .success(5))
    }

    // MARK: Connecting

    @Test func `a port where nobody listens refuses`() throws {
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        #expect(try ask(peers, [ScriptedPeer.nobody()]) == .failure(.refused))
    }

    @Test func `the next address is tried if one refuses`() throws {
        let peer = try peer(answering: 5)
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        #expect(try ask(peers, [ScriptedPeer.nobody(), peer.address]) == .success(5))
    }

    @Test func `a name is resolved, and a node without an address is no refusal`() throws {
        let peer = try peer(answering: 5)
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        let named = PeerAddress(host: "localhost", port: peer.address.port)
        #expect(try ask(peers, [named]) == .success(5))
        // A label with more than 63 letters cannot be a name, so no name server is asked.
        let unnamed = PeerAddress(host: String(repeating: "x", count: 64), port: 1)
        #expect(try ask(peers, [unnamed]) == .failure(.unresolved))
        #expect(try ask(peers, []) == .failure(.disconnected))
    }

    @Test func `a node that has moved gets a new connection`() throws {
        let old = try peer(answering: 5)
        let new = try peer(answering: 6)
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        #expect(try ask(peers, [old.address]) == .success(5))
        #expect(try ask(peers, [new.address]) == .success(6))
    }

    // MARK: Failures

    @Test func `a connection that ends within a response is reported`() throws {
        let peer = try ScriptedPeer { connection in
            try connection.offer(Self.vote)
            let frame = try Connection.frame(connection.next(), Self.response(1))
            try connection.send(frame.bytes.extracting(first: frame.count / 2))
        }
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        #expect(try ask(peers, [peer.address]) == .failure(.disconnected))
    }

    @Test func `a node that does not answer in time loses its connection`() throws {
        let peer = try ScriptedPeer { connection in
            try connection.offer(Self.vote)
            let request = try connection.next()
            if connection.number > 0 { try connection.answer(request, Self.response(5)) }
            connection.waitForEnd()
        }
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        #expect(try ask(peers, [peer.address], timeoutMs: 200) == .failure(.timedOut))
        #expect(try ask(peers, [peer.address]) == .success(5))
    }

    @Test func `a request times out behind one with an earlier deadline that was answered`() throws
    {
        let peer = try ScriptedPeer { connection in
            try connection.offer(Self.vote)
            let first = try connection.next()
            _ = try connection.next()
            try connection.answer(first, Self.response(5))
            connection.waitForEnd()
        }
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        peers.send(
            VoteRequest(), over: ConnectionKey(to: .node(1), for: .controller), to: [peer.address],
            timeoutMs: 200
        ) { _ in }
        // On a busy machine the first request times out, and may end the second one with the connection.
        let answer = try ask(peers, [peer.address], .controller, timeoutMs: 400)
        #expect([.failure(.timedOut), .failure(.disconnected)].contains(answer))
    }

    /// A huge size, a negative size, the response to another request, and one that is too short.
    @Test(
        arguments: [
            [0x7F, 0xFF, 0xFF, 0xFF, 0, 0, 0, 0], [0xFF, 0xFF, 0xFF, 0xFF],
            [0, 0, 0, 5, 0, 0, 0, 99, 0], [0, 0, 0, 5, 0, 0, 0, 2, 0],
        ] as [[UInt8]])
    func `bytes that are no response end the connection`(bytes: [UInt8]) throws {
        let peer = try ScriptedPeer { connection in
            try connection.offer(Self.vote)
            _ = try connection.next()
            try unsafe connection.send(bytes.span.bytes)
            connection.waitForEnd()
        }
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        #expect(try ask(peers, [peer.address]) == .failure(.malformed))
    }

    // MARK: Lines

    @Test func `requests for the controller do not wait for each other`() throws {
        let peer = try ScriptedPeer { connection in
            try connection.offer(Self.vote)
            let requests = try (0..<3).map { _ in try connection.next() }
            for (index, request) in requests.enumerated() {
                try connection.answer(request, Self.response(index))
            }
            connection.waitForEnd()
        }
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        let answers = try Mailbox<Answer>()
        for _ in 0..<3 {
            peers.send(
                VoteRequest(), over: ConnectionKey(to: .node(1), for: .controller),
                to: [peer.address], timeoutMs: 60_000
            ) { answers.post($0.map(\.response.errorCode)) }
        }
        #expect(try answers.take(3) == [.success(0), .success(1), .success(2)])
    }

    @Test func `a new request of the quorum replaces one that has no response`() throws {
        let arrivals = try Mailbox<Int>()
        let peer = try ScriptedPeer { connection in
            try connection.offer(Self.vote)
            let request = try connection.next()
            arrivals.post(connection.number)
            if connection.number > 0 { try connection.answer(request, Self.response(5)) }
            connection.waitForEnd()
        }
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        let first = try Mailbox<Answer>()
        peers.send(
            VoteRequest(), over: ConnectionKey(to: .node(1), for: .quorum), to: [peer.address],
            timeoutMs: 60_000
        ) { first.post($0.map(\.response.errorCode)) }
        #expect(try arrivals.take(1) == [0])
        #expect(try ask(peers, [peer.address]) == .success(5))
        #expect(try first.take(1) == [.failure(.disconnected)])
        #expect(try arrivals.take(1) == [1])
    }

    @Test func `records of a large response arrive whole`() throws {
        let records = (0..<300_000).map { UInt8(truncatingIfNeeded: $0 / 251) }
        let peer = try ScriptedPeer { connection in
            try connection.offer((FetchRequest.apiKey, 4...18))
            var partition = FetchResponse.Responses.Partitions()
            partition.records = .bytes(records)
            var topic = FetchResponse.Responses()
            topic.partitions = [partition]
            var response = FetchResponse()
            response.responses = [topic]
            try connection.answer(connection.next(), response)
            connection.waitForEnd()
        }
        let peers = Peers(clientID: "test")
        defer { peers.stop() }
        let answers = try Mailbox<[UInt8]>()
        peers.send(
            FetchRequest(), over: ConnectionKey(to: .node(1), for: .quorum), to: [peer.address],
            timeoutMs: 60_000
        ) { result in
            let reply = try? result.get()
            let found = reply?.response.responses.first?.partitions.first?.records
            answers.post(reply.map { Array($0.bytes(of: found ?? .null)) } ?? [])
        }
        let isWhole = try answers.take(1)[0] == records
        #expect(isWhole)
    }

    // MARK: The thread

    @Test func `all requests end when the thread is stopped, and later ones at once`() throws {
        let peer = try ScriptedPeer { $0.waitForEnd() }
        let peers = Peers(clientID: "test")
        let answers = try Mailbox<Answer>()
        for index in 0..<3 {
            if index == 2 { peers.stop() }
            peers.send(
                VoteRequest(), over: ConnectionKey(to: .node(1), for: .controller),
                to: [peer.address], timeoutMs: 60_000
            ) { answers.post($0.map(\.response.errorCode)) }
        }
        #expect(answers.drain() == Array(repeating: .failure(.disconnected), count: 3))
    }

    @Test func `the timer is called at the earliest time that was set`() throws {
        let calls = try Mailbox<Instant>()
        let peers = Peers(clientID: "test", timer: { calls.post(.now()) })
        defer { peers.stop() }
        let soon = Instant.now().advanced(byMilliseconds: 20)
        peers.wake(at: .distantFuture)
        peers.wake(at: soon)
        peers.wake(at: .distantFuture)
        peers.wake(at: nil)
        #expect(try calls.take(1)[0] >= soon)
    }
}

extension Mailbox {
    /// Waits for so many letters.
    fileprivate func take(_ count: Int) throws -> [Event] {
        var events: [Event] = []
        while events.count < count {
            try wait()
            events += drain()
        }
        return events
    }
}
