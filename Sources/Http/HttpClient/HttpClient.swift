import CCurl
import COpenSSL
import Syscalls
package import TLS

/// Makes HTTP requests with libcurl, from any thread.
///
/// Connections stay open for the next request. It follows no redirection.
package final class HttpClient: Sendable {
    /// Which servers are trusted at https.
    package enum Trust: Sendable {
        /// Those that libcurl trusts by itself.
        case system
        /// Those of the authorities in a PEM file.
        case authorities(String)
        /// The servers that a TLS context trusts; the context also sets versions, ciphers and the client certificate.
        case context(TLSContext)
    }

    private let trust: Trust
    private let timeouts: HttpTimeouts
    private let idle = Lock<[Session]>([])
    /// The most handles that are kept for reuse; further ones are closed with their connections.
    private static let maxIdle = 16
    /// The error message for the case that ``sharesOpenSSL()`` is false.
    package static let withoutOpenSSL =
        "settings for TLS need a libcurl that uses OpenSSL 3. "
        + "Debian and Ubuntu have it in the package libcurl4, RHEL in libcurl"

    /// Loads libcurl if that has not been done.
    package init(
        trust: Trust = .system, timeouts: HttpTimeouts = HttpTimeouts()
    ) throws(HttpFailure) {
        self.trust = trust
        self.timeouts = timeouts
        try Self.load()
        if case .context = trust, try !Self.sharesOpenSSL() {
            throw .missingLibrary(Self.withoutOpenSSL)
        }
    }

    /// Whether libcurl can take a ``Trust/context(_:)``.
    ///
    /// Some systems build it with another library for TLS.
    package static func sharesOpenSSL() throws(HttpFailure) -> Bool {
        try load()
        return unsafe tls_is_used_by(web_library_with_openssl()) != 0
    }

    private static func load() throws(HttpFailure) {
        // Load OpenSSL first: once libcurl has initialized it, it takes no more options.
        try? TLSContext.load()
        var problem: UnsafePointer<CChar>? = nil
        guard unsafe web_load(&problem) == 0 else { return }
        throw .missingLibrary(unsafe problem.map { unsafe String(cString: $0) } ?? "")
    }

    /// Makes a request.
    ///
    /// An HTTP error is a reply too.
    package func perform(_ request: HttpRequest) throws(HttpFailure) -> HttpReply {
        // Headers can hold tokens from files and other servers, in which a line break would add a header.
        for (name, value) in request.headers
        where (name + value).utf8.contains(where: { $0 < 0x20 }) {
            throw .badHeader(name)
        }
        let kept = idle.withLock { $0.popLast() }
        guard let session = kept ?? Session(trust) else {
            throw .unreachable("there is no memory")
        }
        defer {
            idle.withLock { idle in
                if idle.count < Self.maxIdle { idle.append(session) }
            }
        }
        let lines = request.headers.map { "\($0.name): \($0.value)\n" }.joined()
        var limits = timeouts.limits(for: request)
        limits.total_ms = min(limits.total_ms, request.maxMilliseconds ?? .max)
        var status: Int32 = 0
        let body = unsafe [UInt8](unsafeUninitializedCapacity: request.room) { room, count in
            unsafe web_ignore_proxy(session.pointer, request.ignoresProxy ? 1 : 0)
            status = unsafe web_perform(
                session.pointer, limits, request.method, request.url, lines, request.body,
                request.body.count, room.baseAddress, room.count, &count)
        }
        let problem = unsafe String(cString: web_problem(session.pointer))
        switch status {
        case 100...:
            return unsafe HttpReply(
                status: Int(status), head: String(cString: web_headers(session.pointer)),
                body: body, errorBody: String(cString: web_error_body(session.pointer)))
        case Int32(WEB_UNTRUSTED): throw .untrusted(problem)
        case Int32(WEB_TOO_LARGE): throw .tooLarge
        default: throw .unreachable(problem)
        }
    }

    /// A handle of libcurl; it is safe to send because a thread removes it from the idle list before using it.
    @safe private final class Session: @unchecked Sendable {
        let pointer: OpaquePointer

        init?(_ trust: Trust) {
            guard let pointer = unsafe web_session_new() else { return nil }
            unsafe self.pointer = pointer
            switch trust {
            case .system: break
            case .authorities(let path): unsafe web_trust(pointer, path)
            case .context(let context):
                let loan = unsafe context.loan
                unsafe web_use_tls(
                    pointer, { unsafe tls_lend(OpaquePointer($0), $1) },
                    UnsafeMutableRawPointer(loan.context), loan.checksServer ? 1 : 0,
                    loan.checksHost ? 1 : 0)
            }
        }

        deinit {
            unsafe web_session_free(pointer)
        }
    }
}

/// How long a request may take.
package struct HttpTimeouts: Sendable {
    package var connectMilliseconds = 10_000
    /// A request is aborted if it transfers almost nothing for this long.
    package var stallSeconds = 30
    /// The total timeout of a request, before the extra time for its size is added.
    package var minMilliseconds = 60_000
    /// Whether a request that may move more bytes gets more time.
    package var growsWithSize = true

    package init() {}

    /// The time for a lengthy request; Amazon speaks of several minutes.
    private static let lengthyMilliseconds: Int = 30 * 60_000

    /// The limits for a request, which may not be slower than 64 KiB/s unless it is lengthy.
    ///
    /// A lengthy one may be silent for twice the time of a stall, which by default is botocore's 60 seconds.
    func limits(for request: HttpRequest) -> web_timeouts {
        guard !request.isLengthy else {
            return web_timeouts(
                connect_ms: connectMilliseconds, stall_seconds: 0,
                silence_seconds: 2 * stallSeconds,
                total_ms: Self.lengthyMilliseconds)
        }
        let count: Int = max(request.body.count, request.room)
        return web_timeouts(
            connect_ms: connectMilliseconds, stall_seconds: stallSeconds, silence_seconds: 0,
            total_ms: minMilliseconds + (growsWithSize ? count / 65 : 0))
    }
}
