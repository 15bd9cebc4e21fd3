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
    }

    /// Why a fault cannot be added.
    struct Problem: Error {
        let sentence: String

        init(_ sentence: String) {
            self.sentence = sentence
        }
    }

    let api: ApiKey
    let effect: Effect
    /// What a request must name; nil for anything.
    let topic: String?
    let group: String?
    let clientID: String?
    /// Of the requests that match, the first `skip` pass; then the fault takes each `every`-th, `times` in all.
    let skip: Int
    let every: Int
    let times: Int

    init(_ request: ControlFaultsRequest) throws(Problem) {
        let served: any FaultableApi.Type = try Self.api(named: request.api)
        guard request.topic == nil || served.namesTopics else {
            throw Problem("a fault of \(served.key) cannot be limited to a topic")
        }
        guard request.group == nil || served.namesGroups else {
            throw Problem("a fault of \(served.key) cannot be limited to a group")
        }
        guard request.skip >= 0, request.every > 0, request.times > 0 || request.times == -1 else {
            throw Problem("skip must be at least 0, and every and times at least 1")
        }
        api = served.key
        effect = try Self.effect(of: request, in: served)
        topic = request.topic
        group = request.group
        clientID = request.clientId
        skip = Int(request.skip)
        every = Int(request.every)
        times = request.times < 0 ? .max : Int(request.times)
    }

    /// The effect as the command line has it.
    var kind: String {
        switch effect {
        case .loseRequest: FaultKind.loseRequest.rawValue
        case .loseResponse: FaultKind.loseResponse.rawValue
        case .hold(nil): FaultKind.hold.rawValue
        case .hold(let limitMs?): "\(FaultKind.delay.rawValue)=\(limitMs)ms"
        case .error(let code, _): "\(FaultKind.error.rawValue)=\(code)"
        }
    }

    private static func api(named name: String) throws(Problem) -> any FaultableApi.Type {
        let all: [any FaultableApi.Type] = ApiTable.faultable
        guard let found = all.first(where: { "\($0.key)".lowercased() == name.lowercased() }) else {
            throw Problem(
                "\(name) is none of the APIs with faults: "
                    + all.map { "\($0.key)" }.joined(separator: ", "))
        }
        return found
    }

    private static func effect(
        of request: ControlFaultsRequest, in served: any FaultableApi.Type
    ) throws(Problem) -> Effect {
        let kind: FaultKind? = FaultKind(rawValue: request.kind)
        guard kind == .error || !request.isApplied else {
            throw Problem("only an error can be applied or not")
        }
        switch kind {
        case .loseRequest: return .loseRequest
        case .loseResponse: return .loseResponse
        case .hold: return .hold(limitMs: nil)
        case .delay:
            guard request.delayMs > 0 else { throw Problem("a delay must be at least 1ms") }
            return .hold(limitMs: request.delayMs)
        case .error:
            return try FaultErrors.effect(
                of: request.error, in: served, isApplied: request.isApplied)
        case nil: throw Problem("\(request.kind) is no kind of fault")
        }
    }
}
