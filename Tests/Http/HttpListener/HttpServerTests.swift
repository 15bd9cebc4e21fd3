import ClusterBroker
import Configuration
import EventLoop
import Foundation
import HttpListener
import Scheduling
import Security
import Syscalls
import Testing

@Suite(.serialized) struct HttpServerTests {
    /// A listening socket, and where it is.
    private func listening() throws -> ListeningSocket {
        try ListeningSocket(on: SocketAddress(ip: .loopback4, port: 0), backlog: 16)
    }

    /// A server that tells what it was asked; it needs libmicrohttpd, which `make unit` installs.
    private func server(
        on socket: ListeningSocket, login: @escaping RouteTable.Login = { _ in .anonymous }
    ) throws -> HttpServer {
        let routes = [
            HttpRoute("GET", "/") { _ in HttpAnswer(200, "GET /") },
            HttpRoute("POST", "/a") { _ in HttpAnswer(404, "POST /a") },
            HttpRoute("PUT", "/notes/{name}", maxBodyBytes: 200_000) { request in
                let query = request.query.map { "\($0.name)=\($0.value)" }
                let sum = request.body.reduce(0) { $0 + Int($1) }
                return HttpAnswer(
                    200, "\(request.parameters) \(query) \(request.header("x-mood") ?? "") \(sum)")
            },
        ]
        return try HttpServer(
            on: socket.duplicate(), routes: RouteTable(routes, .small(.threads), login: login))
    }

    /// All that comes back for a request.
    private func ask(_ request: String, at address: SocketAddress) throws -> String {
        let socket = try Socket.connected(to: address, timeoutMs: 5000)
        let sent = Array(request.utf8)
        try unsafe socket.descriptor.write(sent.span.bytes)
        var text: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 4096)
        while true {
            let count = try receive(into: &buffer, from: socket)
            guard count > 0 else { return String(decoding: text, as: UTF8.self) }
            text += buffer[..<count]
        }
    }

    private func receive(
        into buffer: inout [UInt8], from socket: borrowing Socket
    ) throws -> Int {
        var span = buffer.mutableSpan
        var bytes = unsafe span.mutableBytes
        return try socket.descriptor.read(into: &bytes)
    }

    @Test func `a request is answered with status, type and body`() throws {
        let socket = try listening()
        let server = try server(on: socket)
        let answer = try ask(
            "GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n", at: socket.address)
        #expect(answer.hasPrefix("HTTP/1.1 200 OK\r\n"))
        #expect(answer.contains("Content-Type: text/plain; charset=utf-8\r\n"))
        #expect(answer.hasSuffix("\r\n\r\nGET /\n"))
        let missing = try ask(
            "POST /a HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 3\r\n\r\nxyz",
            at: socket.address)
        #expect(missing.hasPrefix("HTTP/1.1 404 Not Found\r\n"))
        #expect(missing.hasSuffix("POST /a\n"))
        server.stop()
    }

    @Test func `a route gets path, query, headers and a body that comes in pieces`() throws {
        let socket = try listening()
        let server = try server(on: socket)
        let head = "HTTP/1.1\r\nHost: x\r\nX-Mood: good\r\nConnection: close\r\n"
        let answer = try ask(
            "PUT /notes/a%2Fb+c?x=1+%2B2&y&x=%2525 \(head)Content-Length: 200000\r\n\r\n"
                + String(repeating: "d", count: 200_000), at: socket.address)
        #expect(answer.hasSuffix(#"["a/b+c"] ["x=1 +2", "y=", "x=%25"] good 20000000"# + "\n"))
        let chunk = "186a1\r\n" + String(repeating: "d", count: 100_001) + "\r\n"
        let refusal = try ask(
            "PUT /notes/a \(head)Transfer-Encoding: chunked\r\n\r\n\(chunk)\(chunk)0\r\n\r\n",
            at: socket.address)
        #expect(refusal.hasPrefix("HTTP/1.1 413 "))
        server.stop()
    }

    @Test func `each request of a connection logs in for itself`() throws {
        let socket = try listening()
        let server = try server(on: socket) { $0 == "right" ? .anonymous : nil }
        let answers = try ask(
            "GET / HTTP/1.1\r\nHost: x\r\nAUTHORIZATION: right\r\n\r\n"
                + "GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n", at: socket.address)
        #expect(answers.hasPrefix("HTTP/1.1 200 "))
        #expect(answers.contains("HTTP/1.1 401 "))
        #expect(answers.contains("WWW-Authenticate: Basic realm="))
        server.stop()
    }

    @Test func `a request is forgotten when its client leaves in the middle of the body`() throws {
        final class Kept: Sendable {}
        let socket = try listening()
        let begun = Monitor(false)
        weak var observed: Kept?
        do {
            let kept = Kept()
            observed = kept
            let route = HttpRoute("PUT", "/", maxBodyBytes: 100) { _ in HttpAnswer(200, "\(kept)") }
            let table = RouteTable(
                [route], .small(),
                login: { _ in
                    begun.withLock { $0 = true }
                    begun.wakeAll()
                    return .anonymous
                })
            let server = try HttpServer(on: socket.duplicate(), routes: table)
            do {
                let client = try Socket.connected(to: socket.address, timeoutMs: 5000)
                let part = Array("PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\nabc".utf8)
                try unsafe client.descriptor.write(part.span.bytes)
                let hasBegun: Bool? = begun.wait(milliseconds: 60_000) { $0 ? true : nil }
                #expect(hasBegun == true)
            }
            server.stop()
        }
        #expect(observed == nil)
    }

    @Test func `clients that end in the middle of a request take nobody's place`() throws {
        let socket = try listening()
        let server = try server(on: socket)
        for _ in 0..<40 {
            let client = try Socket.connected(to: socket.address, timeoutMs: 5000)
            let part = Array("GET /metr".utf8)
            try unsafe client.descriptor.write(part.span.bytes)
        }
        let answer = try ask(
            "GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n", at: socket.address)
        #expect(answer.hasSuffix("GET /\n"))
        server.stop()
    }

    @Test func `a request that waits delays no probe, and gets 503 at the stop`() throws {
        let socket = try listening()
        let replies = Monitor<[HttpReply]>([])
        let routes = [
            HttpRoute("GET", "/probe", isOpen: true) { _ in HttpAnswer(200, "ok") },
            HttpRoute(
                of: .registry, below: "/", maxBodyBytes: 0, refusal: { HttpAnswer($0, $1) },
                answer: { _, reply in
                    replies.withLock { $0.append(reply) }
                    replies.wakeAll()
                }),
        ]
        let table = RouteTable(
            routes, .small(.threads), authenticator: { _, _, _ in .granted(.anonymous, .all) })
        let server = try HttpServer(on: socket.duplicate(), routes: table)
        let client = try Socket.connected(to: socket.address, timeoutMs: 60_000)
        let sent = Array("GET /slow HTTP/1.0\r\n\r\n".utf8)
        try unsafe client.descriptor.write(sent.span.bytes)
        let reply: HttpReply? = replies.wait(milliseconds: 60_000) { $0.first }
        #expect(try ask("GET /probe HTTP/1.0\r\n\r\n", at: socket.address).hasSuffix("ok\n"))
        server.stop()
        reply?.send(HttpAnswer(200, "too late"))
        var buffer = [UInt8](repeating: 0, count: 4096)
        let count = try receive(into: &buffer, from: client)
        #expect(String(decoding: buffer[..<count], as: UTF8.self).hasPrefix("HTTP/1.1 503 "))
    }

    @Test func `a stopped server can be stopped again, and answers nobody`() throws {
        let socket = try listening()
        let server = try server(on: socket)
        server.stop()
        server.stop()
        #expect(throws: (any Error).self) {
            let answer = try ask("GET / HTTP/1.0\r\n\r\n", at: socket.address)
            #expect(answer == "")
            throw Unanswered()
        }
    }

    private struct Unanswered: Error {}
}
