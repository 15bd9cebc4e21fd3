import Syscalls

/// An HTTP server on this machine that answers as a test says.
final class ScriptedServer: Sendable {
    struct Request: Sendable {
        let method: String
        let path: String
        /// The names are in small letters.
        let headers: [String: String]
        let body: [UInt8]

        /// The decoded value of a name in the query.
        func query(_ name: String) -> String? {
            let query = path.split(separator: "?", maxSplits: 1).dropFirst().joined()
            for part in query.split(separator: "&") {
                let pair = part.split(separator: "=", omittingEmptySubsequences: false)
                if pair[0] == name { return pair.count > 1 ? Self.decoded(pair[1]) : "" }
            }
            return nil
        }

        private static func decoded(_ text: Substring) -> String {
            let pieces = text.split(separator: "%", omittingEmptySubsequences: false)
            return pieces.dropFirst().reduce(into: String(pieces[0])) { result, piece in
                let code = UInt8(piece.prefix(2), radix: 16) ?? 0
                result += String(decoding: [code], as: UTF8.self) + piece.dropFirst(2)
            }
        }
    }

    struct Reply: Sendable {
        var status = 200
        var headers: [String] = []
        var body: [UInt8] = []
        /// How much of the body is sent before the connection is closed; nil for all.
        var cut: Int?
        /// Milliseconds before the reply.
        var pause = 0
        /// How many blanks precede the body, two in a second.
        var blanks = 0

        static func text(_ status: Int, _ text: String, _ headers: String...) -> Reply {
            Reply(status: status, headers: headers, body: Array(text.utf8))
        }

        static func error(_ status: Int, _ code: String, _ headers: String...) -> Reply {
            Reply(
                status: status, headers: headers,
                body: Array("<Error><Code>\(code)</Code><Message>m</Message></Error>".utf8))
        }
    }

    /// nil closes the connection without a reply.
    typealias Script = @Sendable (Request) -> Reply?

    let url: String
    private let listener: Socket
    private let seen = Lock<[Request]>([])

    /// What clients have asked.
    var requests: [Request] { seen.withLock { $0 } }

    init(_ script: @escaping Script) throws {
        listener = try Socket.listening(on: SocketAddress(ip: .loopback4, port: 0))
        url = "http://127.0.0.1:\(try listener.localAddress().port)"
        _ = try Thread.start(name: "scripted") { [self] in
            while let accepted = try? accept() {
                _ = try? Thread.start(name: "connection") { [self] in
                    try? serve(Socket(FileDescriptor(owning: accepted)), script)
                }
            }
        }
    }

    /// Refuses connections from now on.
    func stop() {
        listener.stopListening()
    }

    private func accept() throws -> CInt? {
        _ = try listener.descriptor.waitUntilReadable()
        return try listener.accept()?.descriptor
    }

    private func serve(_ connection: borrowing Socket, _ script: Script) throws {
        var waiting: [UInt8] = []
        while let request = try next(connection, &waiting) {
            seen.withLock { $0.append(request) }
            guard let reply = script(request) else { return }
            Thread.sleep(milliseconds: reply.pause)
            let isEmpty = request.method == "HEAD" || reply.status == 204
            let head =
                ["HTTP/1.1 \(reply.status) X"]
                + (reply.headers.contains { $0.hasPrefix("content-length") }
                    ? [] : ["content-length: \(reply.blanks + reply.body.count)"]) + reply.headers
            let body = isEmpty ? [] : reply.body.prefix(reply.cut ?? .max)
            var unsent = Array((head.joined(separator: "\r\n") + "\r\n\r\n").utf8)
            for _ in 0..<reply.blanks {
                try send(unsent + [0x20], connection)
                unsent = []
                Thread.sleep(milliseconds: 500)
            }
            try send(unsent + body, connection)
            if reply.cut != nil { return }
        }
    }

    private func send(_ bytes: [UInt8], _ connection: borrowing Socket) throws {
        var rest = bytes[...]
        while !rest.isEmpty {
            let piece = Array(rest.prefix(1 << 18))
            let count = try connection.send(unsafe piece.span.bytes)
            if count == nil { _ = try connection.descriptor.waitUntilWritable() }
            rest = rest.dropFirst(count ?? 0)
        }
    }

    /// The next request; nil at the end.
    private func next(
        _ connection: borrowing Socket, _ waiting: inout [UInt8]
    ) throws -> Request? {
        var head: (lines: [String], end: Int)?
        while true {
            if head == nil, let end = waiting.firstRange(of: Array("\r\n\r\n".utf8)) {
                let text = String(decoding: waiting[..<end.lowerBound], as: UTF8.self)
                head = (text.split(separator: "\r\n").map(String.init), end.upperBound)
            }
            if let head {
                var headers: [String: String] = [:]
                for line in head.lines.dropFirst() {
                    let pair = line.split(separator: ":", maxSplits: 1)
                    headers[pair[0].lowercased()] =
                        pair.count > 1 ? String(pair[1].drop { $0 == " " }) : ""
                }
                let end = head.end + (Int(headers["content-length"] ?? "") ?? 0)
                if waiting.count >= end {
                    let words = head.lines[0].split(separator: " ")
                    let body = Array(waiting[head.end..<end])
                    waiting.removeFirst(end)
                    return Request(
                        method: String(words[0]), path: String(words[1]), headers: headers,
                        body: body)
                }
            }
            _ = try connection.descriptor.waitUntilReadable()
            var room = [UInt8](repeating: 0, count: 1 << 18)
            var span = room.mutableSpan
            var bytes = unsafe span.mutableBytes
            guard let count = try connection.receive(into: &bytes), count > 0 else { return nil }
            waiting += room.prefix(count)
        }
    }
}
