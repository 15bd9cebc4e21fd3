/// A request to an HTTP server.
package struct HttpRequest {
    package var method: String
    package var url: String
    package var headers: [(name: String, value: String)]
    /// Sent with PUT, POST and PATCH.
    package var body: [UInt8]
    /// The most bytes that the reply may have.
    package var room: Int
    /// Whether variables such as `https_proxy` have no effect.
    package var ignoresProxy: Bool
    /// A time limit below the client's own; a request that reaches it loses its connection.
    package var maxMilliseconds: Int?
    /// Whether the server may work for minutes, and meanwhile send only a blank now and then.
    package var isLengthy: Bool = false

    package init(
        method: String, url: String, headers: [(name: String, value: String)] = [],
        body: [UInt8] = [], room: Int = 64 << 10, ignoresProxy: Bool = false
    ) {
        self.method = method
        self.url = url
        self.headers = headers
        self.body = body
        self.room = room
        self.ignoresProxy = ignoresProxy
    }
}

/// What an HTTP server replies.
package struct HttpReply {
    package let status: Int
    /// The lines before the body.
    package let head: String
    /// The body, if the status is below 300.
    package let body: [UInt8]
    /// The beginning of the body of other replies.
    package let errorBody: String

    package init(status: Int, head: String, body: [UInt8] = [], errorBody: String = "") {
        self.status = status
        self.head = head
        self.body = body
        self.errorBody = errorBody
    }

    /// The value of a header, whose name is written in small letters.
    package func header(_ name: String) -> String? {
        for line in head.split(whereSeparator: \.isNewline) {
            guard let colon = line.firstIndex(of: ":"), line[..<colon].lowercased() == name else {
                continue
            }
            return String(line[line.index(after: colon)...].drop { $0 == " " })
        }
        return nil
    }
}

/// Why a request has no reply.
package enum HttpFailure: Error, Equatable {
    case missingLibrary(String)
    /// The server does not answer, or the connection broke. The server may have done what was asked.
    case unreachable(String)
    /// The server's certificate is not trusted.
    case untrusted(String)
    /// The reply is larger than the request allows.
    case tooLarge
    /// The header with this name has a line break or another control character. Nothing was sent.
    case badHeader(String)

    /// The failure in words.
    package var reason: String {
        switch self {
        case .missingLibrary(let problem), .unreachable(let problem), .untrusted(let problem):
            problem
        case .tooLarge: "the server sends more than was asked for"
        case .badHeader(let name): "the value for the header \(name) has a control character"
        }
    }
}
