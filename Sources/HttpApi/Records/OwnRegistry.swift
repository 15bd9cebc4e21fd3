import ClusterBroker
import Configuration
import Encoding
import SchemaClient
import SchemaRegistry
import SchemaService
import Syscalls
import Text

/// Asks this broker's registry with the rights of a call, and waits for the answer.
final class OwnRegistry: RegistryTransport {
    let url: String = "this broker"
    private let call: ApiCall
    /// A registry that cannot answer is not waited for at each record.
    private var outage: (error: RegistryError, until: Instant)?

    private static let pauseMs: Int64 = 5000
    /// How many times the size of its text a parsed schema may take.
    private static let growth: Int = 16

    init(_ call: ApiCall) { self.call = call }

    var catalog: SchemaCatalog { SchemaCatalog(RegistryClient(self)) }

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
            guard (try? call.hold(Self.growth * answer.body.count)) != nil else {
                throw .unsent("the broker has no memory for the schema")
            }
            return answer.body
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

    private func ask(_ request: RegistryRequest) -> RegistryAnswer {
        let slot = Monitor<RegistryAnswer?>(nil)
        call.broker.service(RegistryService.self)?.answer(
            request, call.request.rights, on: call.broker
        ) { answer in
            slot.withLock { $0 = answer }
            slot.wakeAll()
        }
        for _ in 0...RegistryService.longestAnswerMs / 100 where !call.isAbandoned {
            if let answer = slot.wait(milliseconds: 100, for: { $0 }) { return answer }
        }
        return .refusal(status: 503, "no answer came in time")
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

extension ApiError {
    /// What the encoding of a key or a value has thrown.
    init(encoding error: any Error) {
        self =
            (error as? RegistryError).map { ApiError($0.status, $0.description) } ?? ApiError(error)
    }
}

extension RegistryError {
    /// The status of a call that has needed the registry.
    var status: Int {
        switch self {
        case .refused(_, 403, _, _): 403
        case .unusable, .refused(_, ..<500, _, _): 422
        default: 503
        }
    }
}
