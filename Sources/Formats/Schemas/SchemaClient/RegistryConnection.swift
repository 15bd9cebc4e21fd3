package import Encoding
package import HttpClient

/// Sends requests to the servers of one registry: to the one that answered last, and then to the others.
package final class RegistryConnection: RegistryTransport {
    /// Gives the value of the header `Authorization` for a request.
    package typealias Login = () throws(RegistryError) -> String

    /// The servers of the registry.
    package let addresses: [RegistryAddress]
    private let login: Login?
    private let headers: [(name: String, value: String)]
    private let http: HttpClient
    private var current = 0

    private static let mediaType = "application/vnd.schemaregistry.v1+json"
    /// The maximum size of a response; JSON escapes can make a schema of 4 MiB six times as long.
    private static let maxResponseBytes = 32 << 20

    /// Prepares the client without connecting.
    ///
    /// `timeoutMs` is divided among the servers. Credentials in a URL take precedence over `login`.
    package init(
        _ addresses: [RegistryAddress], trust: HttpClient.Trust, login: Login?,
        headers: [(name: String, value: String)], timeoutMs: Int
    ) throws(RegistryError) {
        precondition(!addresses.isEmpty, "a registry has an address")
        self.addresses = addresses
        self.login = login
        self.headers = headers + [("Accept", "\(Self.mediaType), application/json")]
        var timeouts = HttpTimeouts()
        timeouts.minMilliseconds = max(1, timeoutMs / addresses.count)
        timeouts.connectMilliseconds = timeouts.minMilliseconds
        timeouts.stallSeconds = 0
        timeouts.growsWithSize = false
        do throws(HttpFailure) {
            http = try HttpClient(trust: trust, timeouts: timeouts)
        } catch {
            throw .unsent("the schema registry cannot be asked: \(error.reason)")
        }
    }

    package var url: String { addresses[current].url }

    package func exchange(
        _ method: String, _ path: String, body: JSON?
    ) throws(RegistryError) -> [UInt8] {
        // An error response is more informative than another server's failure to respond.
        var refusal: RegistryError?
        var silent: [(address: String, reason: String)] = []
        for _ in addresses {
            do throws(RegistryError) {
                return try ask(method, path, body: body)
            } catch {
                switch error {
                case .unreachable(let address, let reason): silent.append((address, reason))
                case .untrusted: refusal = error
                case .refused(_, let status, _, _) where status >= 500 || status == 429:
                    refusal = error
                default: throw error
                }
            }
            current = (current + 1) % addresses.count
        }
        throw refusal
            ?? .unreachable(
                address: silent.map(\.address).joined(separator: ", "),
                reason: silent.map(\.reason).joined(separator: "; "))
    }

    private func ask(
        _ method: String, _ path: String, body: JSON?
    ) throws(RegistryError) -> [UInt8] {
        let reply: HttpReply = try send(method, path, body: body.map { Array($0.text.utf8) })
        guard reply.status >= 300 else { return reply.body }
        throw RegistryError(status: reply.status, body: reply.errorBody, from: url)
    }

    /// Sends one request to the server that answered last, and returns its reply whatever the status is.
    ///
    /// A broker serves its HTTP API beside its registry, so commands reach that in this way too.
    package func send(
        _ method: String, _ path: String, body: [UInt8]?, room: Int? = nil,
        adding more: [(name: String, value: String)] = []
    )
        throws(RegistryError) -> HttpReply
    {
        let address: RegistryAddress = addresses[current]
        var request = HttpRequest(
            method: method, url: address.url + path, headers: headers + more,
            room: room ?? Self.maxResponseBytes,
            ignoresProxy: true)
        if let authorization = address.authorization {
            request.headers.append(("Authorization", authorization))
        } else if let login {
            request.headers.append(("Authorization", try login()))
        }
        if let body {
            request.headers.append(("Content-Type", Self.mediaType))
            request.body = body
        }
        do throws(HttpFailure) {
            return try http.perform(request)
        } catch {
            switch error {
            case .unreachable: throw .unreachable(address: address.url, reason: error.reason)
            case .untrusted: throw .untrusted(address: address.url, reason: error.reason)
            case .tooLarge: throw .malformed(address: address.url, reason: error.reason)
            case .missingLibrary, .badHeader: throw .unsent(error.reason)
            }
        }
    }
}
