import ClusterBroker
import Configuration
import Security
import Syscalls
import Testing

@testable import HttpListener

@Suite struct DuplexStreamTests {
    private final class Client: DuplexSocket {
        var hasInput: Bool = false
        var reads: Bool = true
        var admission: Admission = .granted(.anonymous, .all)
        var text: String = ""

        func send(_ bytes: ArraySlice<UInt8>) -> Int? {
            guard reads else { return 0 }
            text += String(decoding: bytes.prefix(7), as: UTF8.self)
            return min(7, bytes.count)
        }
    }

    private let client = Client()
    private let stream: DuplexStream?

    init() {
        let echo = HttpRoute(
            of: .api, below: "/v3", maxBodyBytes: 200,
            refusal: { status, _ in HttpAnswer(status, "\(status)") },
            answer: { $1.send(HttpAnswer(200, $0.body)) })
        var request = RouteRequest()
        request.method = "POST"
        request.headers = [("transfer-encoding", "chunked")]
        stream = DuplexStream(
            echo, request, .small(), wake: {}, admit: { [client] _ in client.admission })
    }

    private func take(_ text: String, isLast: Bool = false, afterMs: Int64 = 0) -> DuplexStream
        .Step?
    {
        stream?.take(
            Array(text.utf8), isLast: isLast, on: client,
            now: Instant.now().advanced(byMilliseconds: afterMs))
    }

    @Test func `a login that has ended ends the stream`() {
        #expect(take("{1}") == .more)
        client.admission = .refused(status: 401, reason: "")
        #expect(take("{2}") == .more)
        #expect(client.text.hasSuffix("3\r\n{1}\r\n4\r\n401\n\r\n0\r\n\r\n"))
    }

    @Test func `objects that wait in the socket share a part`() {
        client.hasInput = true
        #expect(take("{1}") == .more)
        client.hasInput = false
        #expect(take("{2}") == .more)
        #expect(client.text.hasSuffix("6\r\n{1}{2}\r\n"))
    }

    @Test func `answers wait for a client that reads late`() {
        client.reads = false
        #expect(take("{1}") == .later)
        client.hasInput = true
        #expect(take("{2}") == .more)
        #expect(take("", isLast: true) == .later)
        client.reads = true
        #expect(take("", isLast: true) == .close)
        #expect(client.text.hasSuffix("3\r\n{1}\r\n3\r\n{2}\r\n0\r\n\r\n"))
    }

    @Test func `the time limit is for a request and not for the stream`() {
        #expect(take("{1}{", afterMs: 200_000) == .more)
        #expect(take("2", afterMs: 300_000) == .more)
        #expect(client.text.hasSuffix("{1}\r\n4\r\n408\n\r\n0\r\n\r\n"))
    }
}
