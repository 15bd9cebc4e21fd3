import Configuration
import Encoding
import HttpClient
import OAuth
import ObjectStorage
import Security
import Syscalls

/// A login to an external catalog, with what the catalog has told of its paths; its calls block.
struct CatalogSession: Sendable {
    private let settings: CatalogConfiguration
    private let signer: ServiceSigner?
    private let http: HttpClient
    private var tokens: ClientTokens?
    /// What stands between `/v1/` and each path: nothing, or the catalog's prefix and a slash.
    private var prefix: String = ""
    /// What stands between the levels of a namespace in a path.
    private var separator: String = "%1F"

    /// This bounds the memory for one response, which has all of a table's metadata.
    private static let maxResponseBytes: Int = 64 << 20

    /// Logs in, and asks the catalog for its settings.
    ///
    /// It follows no address in those, so that secrets go only where the operator has said.
    init(_ settings: CatalogConfiguration, _ signer: ServiceSigner?) throws(LakeError) {
        self.settings = settings
        self.signer = signer
        var timeouts = HttpTimeouts()
        timeouts.minMilliseconds = 30_000
        timeouts.growsWithSize = false
        do throws(HttpFailure) {
            http = try HttpClient(
                trust: settings.authorities.map { .authorities($0) } ?? .system, timeouts: timeouts)
        } catch {
            throw .permanent("the catalog cannot be asked: \(error.reason)")
        }
        if let login = settings.credential {
            tokens = ClientTokens { [self] () throws(WebError) in try trade(login) }
        } else if let file = settings.tokenEndpoint {
            tokens = ClientTokens(TokenSource(.file(file.path)))
        }
        let query = settings.warehouse.map { "?warehouse=\($0.percentEncoded)" } ?? ""
        let config = try send("config" + query, nil).json(for: "tell its settings")
        func told(_ name: String) -> String? {
            let value = config["overrides"]?[name]?.string ?? config["defaults"]?[name]?.string
            return value == "" ? nil : value
        }
        prefix = told("prefix").map { $0 + "/" } ?? prefix
        separator = told("namespace-separator") ?? separator
    }

    /// The path of a namespace.
    func path(of levels: [String]) -> String {
        "namespaces/" + levels.map { $0.percentEncoded }.joined(separator: separator)
    }

    /// Sends a GET, or a POST if there is a body.
    func send(_ path: String, _ body: JSON?) throws(LakeError) -> HttpReply {
        var request = request(to: "\(settings.url)/v1/\(prefix)\(path)", body?.text, as: "json")
        if let token = try token() { request.headers.append(("Authorization", "Bearer \(token)")) }
        do throws(ObjectStoreError) {
            try signer?.sign(&request)
        } catch {
            throw .permanent("a request to the catalog cannot be signed: \(error.reason)")
        }
        let reply = try perform(request, at: "the catalog \(settings.url)")
        if reply.status == 403 { signer?.doubtKeys() }
        return reply
    }

    /// A token that cannot be renewed serves until it ends.
    private func token() throws(LakeError) -> String? {
        guard let tokens else { return settings.token }
        do throws(WebError) {
            return try tokens.token()
        } catch {
            if let held = tokens.heldToken(now: .now()) { return held }
            throw .permanent("authentication with the catalog fails: \(error.reason)")
        }
    }

    /// Asks for a token as Iceberg's clients do, with the secret in the form.
    private func trade(_ login: BasicCredentials) throws(WebError) -> JSON {
        let fields: [(String, String?)] = [
            ("grant_type", "client_credentials"), ("client_id", login.user),
            ("client_secret", login.password), ("scope", settings.scope),
            ("audience", settings.audience),
        ]
        let form = fields.compactMap { name, value in value.map { "\(name)=\($0.percentEncoded)" } }
        let url = settings.tokenEndpoint?.url ?? "\(settings.url)/v1/oauth/tokens"
        let request = request(to: url, form.joined(separator: "&"), as: "x-www-form-urlencoded")
        do throws(LakeError) {
            return try perform(request, at: url).json(for: "give a token", from: url)
        } catch {
            throw WebError(error.reason)
        }
    }

    /// The operator's headers may be secret, so only the catalog gets them.
    private func request(to url: String, _ body: String?, as type: String) -> HttpRequest {
        var request = HttpRequest(
            method: body == nil ? "GET" : "POST", url: url, body: Array((body ?? "").utf8),
            room: Self.maxResponseBytes)
        if url.hasPrefix(settings.url + "/") { request.headers = settings.headers.map { ($0, $1) } }
        if body != nil { request.headers.append(("Content-Type", "application/\(type)")) }
        return request
    }

    private func perform(_ request: HttpRequest, at server: String) throws(LakeError) -> HttpReply {
        do throws(HttpFailure) {
            return try http.perform(request)
        } catch {
            guard case .untrusted = error else {
                throw .permanent("\(server) does not answer: \(error.reason)")
            }
            throw .permanent(
                "\(server) is not trusted: \(error.reason); check strom.lake.catalog.ca.location")
        }
    }
}

extension HttpReply {
    /// Parses a reply or throws its error; a conflict is transient, because the next round loads the table again.
    func json(for task: String, from server: String = "the catalog") throws(LakeError) -> JSON {
        if status < 300, let json = JSON(reading: body) { return json }
        let answer = JSON(reading: Array(errorBody.utf8))
        let parts = [answer?["error"]?["message"], answer?["error"], answer?["error_description"]]
            .compactMap { $0?.string }
        let message = parts.isEmpty ? errorBody : parts.joined(separator: ": ")
        let reason = "\(server) does not \(task): \(status), \(message.prefix(300))"
        throw status == 409 ? .transient(reason) : .permanent(reason)
    }
}
