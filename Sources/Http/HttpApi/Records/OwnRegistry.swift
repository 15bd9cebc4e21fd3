import ClusterBroker
import Configuration
import Encoding
import SchemaClient
import SchemaRegistry
import SchemaService
import Syscalls

/// Lets an HTTP call use this broker's schema registry in process, with the caller's permissions.
///
/// Each request blocks until the registry answers, so the call must run on a worker thread.
final class OwnRegistry: RegistryTransport {
    let url: String = "this broker"
    /// Is told each id that was asked for, and that no schema has.
    var onUnknownID: () -> Void = {}
    private let call: ApiCall
    private let permissions: RoutePermissions
    /// The registry's last failure, which is repeated for ``pauseMs`` so that not every record waits for a timeout.
    private var outage: (error: RegistryError, until: Instant)?
    /// The memory that is reserved for the answer to each request, so that a repeated one takes no more.
    private var held: [String: Int] = [:]

    private static let pauseMs: Int64 = 5000
    /// The memory to reserve for a parsed schema, as a multiple of the size of its text.
    private static let growth: Int = 16

    /// Takes other `permissions` only for what the caller is not shown.
    init(_ call: ApiCall, permissions: RoutePermissions? = nil) {
        self.call = call
        self.permissions = permissions ?? call.request.permissions
    }

    var catalog: SchemaCatalog {
        let cache = call.broker.service(RegistryService.self)?.cache
        return SchemaCatalog(RegistryClient(self), cache: cache ?? SchemaCache())
    }

    func exchange(_ method: String, _ path: String, body: JSON?) throws(RegistryError) -> [UInt8] {
        guard call.beginWaiting() else { throw .unsent(ApiError.mustWait.message) }
        if let outage, Instant.now() < outage.until { throw outage.error }
        guard method == "GET" || call.settings.services.contains(.registry) else {
            throw .refused(
                address: url, status: 403, code: 40301,
                message: "strom.admin.services does not have `registry`")
        }
        let answer = ask(Self.request(method, path, body))
        guard answer.status >= 300 else {
            let more = max(0, Self.growth * answer.body.count - held[path, default: 0])
            guard (try? call.hold(more)) != nil else {
                throw .unsent("the broker has no memory for the schema")
            }
            held[path, default: 0] += more
            return answer.body
        }
        let byID = "/schemas/ids/"
        if answer.status == 404, path.hasPrefix(byID), Int32(path.dropFirst(byID.count)) != nil {
            onUnknownID()
        }
        let error = RegistryError(
            status: answer.status, body: String(decoding: answer.body, as: UTF8.self), from: url)
        if answer.status >= 500 {
            outage = (error, Instant.now().advanced(byMilliseconds: Self.pauseMs))
        }
        // For a reader, a schema that it may not see is like one that is missing.
        let isHidden = answer.status == 403 && call.request.method == "GET"
        throw isHidden ? .unusable("the user may not read its schema") : error
    }

    private func ask(_ request: RegistryRequest) -> RegistryResponse {
        call.answerOfRegistry { $0.answer(request, permissions, on: call.broker, $1) }
            ?? .refusal(status: 503, "no answer came in time")
    }

    private static func request(_ method: String, _ path: String, _ body: JSON?) -> RegistryRequest
    {
        let route = path.prefix { $0 != "?" }
        let query = path[route.endIndex...].dropFirst().split(separator: "&").map { pair in
            let name = pair.prefix { $0 != "=" }
            return (
                name: String(name), value: String(pair[name.endIndex...].dropFirst()).percentDecoded
            )
        }
        return RegistryRequest(
            method: method, segments: route.split(separator: "/").map { String($0).percentDecoded },
            query: query, body: Array((body?.text ?? "").utf8))
    }
}

extension RegistryError {
    /// The HTTP status of a call that fails with this error.
    var status: Int {
        switch self {
        case .refused(_, 403, _, _): 403
        case .unusable, .refused(_, ..<500, _, _): 422
        default: 503
        }
    }
}
