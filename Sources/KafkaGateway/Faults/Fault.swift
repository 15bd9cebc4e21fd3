import KafkaMessages
import KafkaProtocol

/// What is to happen to some requests of clients; each such thing can also happen with Apache Kafka.
struct Fault: Sendable {
    enum Effect: Sendable, Equatable {
        /// The connection ends before the request has an effect.
        case loseRequest
        /// The connection ends instead of the response.
        case loseResponse
        /// The finished response waits until the fault is cleared, or for so many milliseconds.
        case hold(limitMs: Int64?)
        case error(ErrorCode, isApplied: Bool)
        /// The schema registry answers with this status of HTTP, and does nothing.
        case status(Int)
    }

    /// Why a fault cannot be added.
    struct Problem: Error {
        let sentence: String

        init(_ sentence: String) {
            self.sentence = sentence
        }
    }

    /// Nil for the schema registry.
    let api: ApiKey?
    let effect: Effect
    /// What a request must name; nil for anything.
    let topic: String?
    let partition: Int32?
    let group: String?
    let clientID: String?
    /// Of the requests that match, the first `skip` pass; then the fault takes each `every`-th, `times` in all.
    let skip: Int
    let every: Int
    let times: Int
    /// The brokers that count together, in the order in which they are asked; empty if there is nothing to count.
    let brokers: [Int32]

    private static let registry: String = "Registry"
    /// What a registry or a proxy in front of it answers when it is in trouble.
    private static let statuses: [Int] = [429, 500, 502, 503, 504]

    init(_ request: ControlFaultsRequest) throws(Problem) {
        let served: (any FaultableApi.Type)? = try Self.api(named: request.api)
        let name: String = served.map { "\($0.key)" } ?? Self.registry
        for (part, isGiven, isPossible) in [
            ("topic", request.topic != nil, served?.namesTopics == true),
            ("group", request.group != nil, served?.namesGroups == true),
            ("client", request.clientId != nil, served != nil),
        ] where isGiven && !isPossible {
            throw Problem("a fault of \(name) cannot be limited to a \(part)")
        }
        guard request.partition < 0 || request.topic != nil else {
            throw Problem("a fault that is limited to a partition needs its topic")
        }
        guard request.skip >= 0, request.every > 0, request.times > 0 || request.times == -1 else {
            throw Problem("skip must be at least 0, and every and times at least 1")
        }
        api = served?.key
        effect = try Self.effect(of: request, in: served)
        topic = request.topic
        partition = request.partition < 0 ? nil : request.partition
        group = request.group
        clientID = request.clientId
        skip = Int(request.skip)
        every = Int(request.every)
        times = request.times < 0 ? .max : Int(request.times)
        brokers = skip == 0 && every == 1 && times == .max ? [] : request.brokers
    }

    var apiName: String { api.map { "\($0)" } ?? Self.registry }

    /// The effect as the command line has it.
    var kind: String {
        switch effect {
        case .loseRequest: FaultKind.loseRequest.rawValue
        case .loseResponse: FaultKind.loseResponse.rawValue
        case .hold(nil): FaultKind.hold.rawValue
        case .hold(let limitMs?): "\(FaultKind.delay.rawValue)=\(limitMs)ms"
        case .error(let code, _): "\(FaultKind.error.rawValue)=\(code)"
        case .status(let status): "\(FaultKind.error.rawValue)=\(status)"
        }
    }

    private static func api(named name: String) throws(Problem) -> (any FaultableApi.Type)? {
        guard name.lowercased() != registry.lowercased() else { return nil }
        let all: [any FaultableApi.Type] = ApiTable.faultable
        guard let found = all.first(where: { "\($0.key)".lowercased() == name.lowercased() }) else {
            throw Problem(
                "\(name) is none of the APIs with faults: "
                    + (all.map { "\($0.key)" } + [registry]).joined(separator: ", "))
        }
        return found
    }

    private static func effect(
        of request: ControlFaultsRequest, in served: (any FaultableApi.Type)?
    ) throws(Problem) -> Effect {
        let kind: FaultKind? = FaultKind(rawValue: request.kind)
        guard kind == .error || !request.isApplied else {
            throw Problem("only an error can be applied or not")
        }
        switch kind {
        case .loseRequest where served == nil, .loseResponse where served == nil:
            throw Problem("the registry can answer with an error, or hold or delay its answer")
        case .loseRequest: return .loseRequest
        case .loseResponse: return .loseResponse
        case .hold: return .hold(limitMs: nil)
        case .delay:
            guard request.delayMs > 0 else { throw Problem("a delay must be at least 1ms") }
            return .hold(limitMs: request.delayMs)
        case .error:
            guard let served else { return try status(of: request) }
            return try FaultErrors.effect(
                of: request.error, in: served, isApplied: request.isApplied)
        case nil: throw Problem("\(request.kind) is no kind of fault")
        }
    }

    private static func status(of request: ControlFaultsRequest) throws(Problem) -> Effect {
        guard let status = Int(request.error), statuses.contains(status) else {
            let names: String = statuses.map(String.init).joined(separator: ", ")
            throw Problem("\(request.error) is none of the errors of the registry: \(names)")
        }
        guard !request.isApplied else {
            throw Problem("a request that the registry fails is never applied")
        }
        return .status(status)
    }
}
