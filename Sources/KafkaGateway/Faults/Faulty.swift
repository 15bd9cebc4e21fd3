import ClusterMetadata
import KafkaMessages
import KafkaProtocol

/// An API whose requests meet the faults of the ``FaultTable``, after their authorization.
///
/// Requests of Strom's own nodes and commands meet none, so that a test can look at the broker while a fault is there.
enum Faulty<Served: FaultableApi>: Api {
    typealias Request = Served.Request

    static var key: ApiKey { Served.key }
    static var versions: ClosedRange<Int16> { Served.versions }
    static var announced: ClosedRange<Int16> { Served.announced }

    static func repeatedNameBytes(of request: Request) -> Int {
        Served.repeatedNameBytes(of: request)
    }

    static func isSlow(_ request: Request) -> Bool { Served.isSlow(request) }

    static func mentionCount(of request: Request) -> Int { Served.mentionCount(of: request) }

    static func authorize(_ request: inout Request, _ access: Access) -> Refusal<Request.Response>?
    {
        Served.authorize(&request, access)
    }

    static func begin(
        _ request: Request, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let faults: FaultTable = context.loop.faults
        let choice: FaultTable.Choice = faults.choose(for: key) {
            !context.connection.isFromStrom && matches(request, $0, context)
        }
        defer { if context.loop.memory.isPostponed { faults.undo(choice) } }
        guard let (id, fault) = choice.taken else {
            return beginAllowed(Served.self, request, &frame, context)
        }
        switch fault.effect {
        case .loseRequest:
            faults.hit(id)
            return .close(.fault)
        case .error(let code, let isApplied):
            let error: FaultError = FaultError(code: code, isApplied: isApplied, topic: fault.topic)
            let outcome: Outcome = Served.fail(request, with: error, frame: &frame, in: context)
            if !context.loop.memory.isPostponed { faults.hit(id) }
            return outcome
        case .loseResponse, .hold:
            let outcome: Outcome = beginAllowed(Served.self, request, &frame, context)
            guard !context.loop.memory.isPostponed else { return outcome }
            return FaultyResponse.outcome(of: outcome, meeting: fault.effect, of: id, context.loop)
        }
    }

    private static func matches(_ request: Request, _ fault: Fault, _ context: RequestContext)
        -> Bool
    {
        if let client = fault.clientID, client != context.header.clientID { return false }
        if let group = fault.group, !Served.groups(of: request).contains(group) { return false }
        if let topic = fault.topic,
            !Served.topics(of: request, in: context).contains(where: { context.isTopic($0, topic) })
        {
            return false
        }
        return Served.canMeet(fault.effect, request)
    }
}

extension RequestContext {
    /// Whether a request means the topic with this name.
    func isTopic(_ named: RequestedTopic, _ name: String) -> Bool {
        named == .name(name) || (try? loop.find(named).get().name) == name
    }

    /// Returns the context with a change of the response, which comes before that of the authorization.
    func amending<Response: ResponseMessage>(_ amend: @escaping (inout Response) -> Void) -> Self {
        var context: RequestContext = self
        context.amendment = Amendment { [amendment] (response: inout Response) in
            amend(&response)
            if let amendment { response = amendment.applied(to: response) }
        }
        return context
    }
}
