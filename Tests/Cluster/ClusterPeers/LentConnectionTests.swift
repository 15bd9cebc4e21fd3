import Bytes
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterFixtures
@testable import ClusterPeers

@Suite struct LentConnectionTests {
    private typealias Answer = Result<Int32, PeerFailure>

    /// A follower whose first fetch is answered, and whose peers' thread then stands still until ``resume()``.
    private final class Follower: FetchReceiver {
        let peers: Peers
        let leader: ScriptedPeer
        private let isHeld: Monitor<Bool>
        private let answers = Monitor<[Answer]>([])

        /// `script` plays the leader after that first answer, and on later connections after their versions.
        init(_ script: @escaping @Sendable (ScriptedConnection) throws -> Void) throws {
            leader = try ScriptedPeer { connection in
                try connection.offer((FetchRequest.apiKey, 4...18))
                if connection.number == 0 { try connection.answerFetch(with: 0) }
                try script(connection)
            }
            let isHeld = Monitor(false)
            self.isHeld = isHeld
            peers = Peers(
                clientID: "test",
                timer: {
                    isHeld.withLock { $0 = true }
                    isHeld.wakeAll()
                    isHeld.wait { $0 ? nil : () }
                })
            peers.send(FetchRequest(), over: Self.key, to: [leader.address], timeoutMs: 60_000) {
                [peers] _ in peers.wake(at: Instant(nanoseconds: 0))
            }
            isHeld.wait { $0 ? () : nil }
        }

        static let key = ConnectionKey(to: .node(1), for: .replication(0))

        func fetch(_ request: FetchRequest = FetchRequest(), timeoutMs: Int64 = 60_000) {
            peers.fetch(
                request, over: Self.key, to: [leader.address], timeoutMs: timeoutMs,
                minimumVersion: 15, for: self, as: 0)
        }

        func take(_ result: Result<PeerReply<FetchResponse>, PeerFailure>, of number: Int) {
            let answer = result.map(\.response.sessionId)
            answers.withLock { $0.append(answer) }
            answers.wakeAll()
        }

        func resume() {
            isHeld.withLock { $0 = false }
            isHeld.wakeAll()
        }

        /// Resumes, waits for so many answers, and stops.
        func finish(_ count: Int) -> [Answer] {
            resume()
            _ = answers.wait(milliseconds: 30_000) { $0.count >= count ? true : nil }
            peers.stop()
            return answers.withLock { $0 }
        }
    }

    @Test func `a fetch needs no turn of the peers' thread to be sent`() throws {
        let hasArrived = Monitor(false)
        let follower = try Follower { connection in
            try connection.answerFetch(with: 1)
            hasArrived.withLock { $0 = true }
            hasArrived.wakeAll()
            connection.waitForEnd()
        }
        follower.fetch()
        let wasSent = hasArrived.wait(milliseconds: 20_000) { $0 ? true : nil }
        #expect(wasSent == true)
        #expect(follower.finish(1) == [.success(1)])
    }

    @Test func `a fetch that the socket cannot take at once arrives whole`() throws {
        let mayRead = Monitor(false)
        let follower = try Follower { connection in
            mayRead.wait { $0 ? () : nil }
            try connection.answerFetch(with: 1)
            connection.waitForEnd()
        }
        var request = FetchRequest()
        request.forgottenTopicsData = [.init(partitions: Array(repeating: 0, count: 3 << 20))]
        follower.fetch(request)
        mayRead.withLock { $0 = true }
        mayRead.wakeAll()
        #expect(follower.finish(1) == [.success(1)])
    }

    @Test func `a second fetch replaces the first`() throws {
        let follower = try Follower { connection in
            if connection.number > 0 { try connection.answerFetch(with: 2) }
            connection.waitForEnd()
        }
        follower.fetch()
        follower.fetch()
        #expect(follower.finish(2) == [.failure(.disconnected), .success(2)])
    }

    @Test func `a fetch does not overtake the closing of its connection`() throws {
        let follower = try Follower { connection in
            try connection.answerFetch(with: Int32(connection.number))
            connection.waitForEnd()
        }
        follower.peers.close(Follower.key)
        follower.fetch()
        #expect(follower.finish(1) == [.success(1)])
    }

    @Test func `a fetch without an answer ends at its timeout`() throws {
        let follower = try Follower { $0.waitForEnd() }
        follower.fetch(timeoutMs: LentConnection.maxMs)
        #expect(follower.finish(1) == [.failure(.timedOut)])
    }

    @Test func `a fetch ends once when the leader closes the connection`() throws {
        let follower = try Follower { _ = try $0.next() }
        follower.fetch()
        #expect(follower.finish(1) == [.failure(.disconnected)])
    }

    @Test func `a fetch ends once when the thread is stopped`() throws {
        let follower = try Follower { $0.waitForEnd() }
        follower.fetch()
        #expect(follower.finish(0) == [.failure(.disconnected)])
    }

    /// Keeps how each fetch has ended.
    private final class Ends: FetchReceiver {
        let all = Monitor<[Int: [Answer]]>([:])

        func take(_ result: Result<PeerReply<FetchResponse>, PeerFailure>, of number: Int) {
            let answer = result.map(\.response.sessionId)
            all.withLock { $0[number, default: []].append(answer) }
            all.wakeAll()
        }
    }

    /// The leader echoes a number of each fetch, so bytes on a wrong or reused descriptor give a wrong answer.
    @Test func `each fetch ends once while threads send, close and stop at the same time`() throws {
        let leader = try ScriptedPeer { connection in
            try connection.offer((FetchRequest.apiKey, 4...18))
            for _ in 0..<connection.number % 16 {
                let (request, fetch): (ScriptedConnection.Request, FetchRequest) =
                    try connection.nextWithBody()
                try connection.answer(request, FetchResponse(sessionId: fetch.sessionId))
            }
        }
        defer { leader.stop() }
        let peers = Peers(clientID: "test")
        let ends = Ends()
        let (senderCount, fetchCount) = (4, 200)
        let threads = try (0..<senderCount).map { sender in
            try Thread.start(name: "sender") {
                for number in sender * fetchCount..<(sender + 1) * fetchCount {
                    // Now and then a thread takes the connection of another one.
                    let line = number % 11 == 0 ? (sender + 1) % senderCount : sender
                    let key = ConnectionKey(to: .node(1), for: .replication(line))
                    peers.fetch(
                        FetchRequest(sessionId: Int32(number)), over: key, to: [leader.address],
                        timeoutMs: 60_000, minimumVersion: 15, for: ends, as: number)
                    if number % 23 == 0 { peers.close(key) }
                    ends.all.wait { $0[number] == nil ? nil : () }
                }
            }
        }
        ends.all.wait { $0.count > senderCount * fetchCount * 9 / 10 ? () : nil }
        peers.stop()
        for thread in threads { thread.join() }
        let all = ends.all.withLock { $0 }
        let wrong = all.filter { $1 != [.success(Int32($0))] && $1 != [.failure(.disconnected)] }
        #expect(all.count == senderCount * fetchCount)
        #expect(wrong.isEmpty)
        #expect(all.contains { $1 == [.success(Int32($0))] })
    }
}

extension ScriptedConnection {
    fileprivate func answerFetch(with session: Int32) throws {
        try answer(next(), FetchResponse(sessionId: session))
    }
}
