import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import LogEngine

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
        let connection: ConnectionInfo = context.connection
        guard !connection.isFromStrom else {
            return beginAllowed(Served.self, request, &frame, context)
        }
        if key == .fetch || key == .listOffsets { noteReader(of: request, context) }
        let faults: FaultTable = context.loop.faults
        let choice: FaultChoice =
            connection.faultChoice
            ?? FaultChoice(
                among: faults.entries(of: key).filter { matches(request, $0.fault, context) },
                of: faults)
        connection.faultChoice = choice
        guard choice.isMade else { return .later }
        let outcome: Outcome = begin(request, meeting: choice.taken, &frame, context)
        if !context.loop.memory.isPostponed { connection.faultChoice.take()?.use() }
        return outcome
    }

    private static func begin(
        _ request: Request, meeting taken: FaultTable.Entry?, _ frame: inout MutableRawSpan,
        _ context: RequestContext
    ) -> Outcome {
        guard let taken else { return beginAllowed(Served.self, request, &frame, context) }
        let faults: FaultTable = context.loop.faults
        switch taken.fault.effect {
        case .loseRequest:
            faults.hit(taken.id)
            return .close(.fault)
        case .error(let code, let isApplied):
            let error: FaultError = FaultError(code: code, isApplied: isApplied, fault: taken.fault)
            let outcome: Outcome = Served.fail(request, with: error, frame: &frame, in: context)
            if !context.loop.memory.isPostponed { faults.hit(taken.id) }
            return outcome
        case .loseResponse, .hold:
            let outcome: Outcome = beginAllowed(Served.self, request, &frame, context)
            guard !context.loop.memory.isPostponed else { return outcome }
            return FaultyResponse.outcome(
                of: outcome, meeting: taken.fault.effect, of: taken.id, context.loop)
        case .status: preconditionFailure("only the registry answers with a status")
        }
    }

    private static func matches(_ request: Request, _ fault: Fault, _ context: RequestContext)
        -> Bool
    {
        if let client = fault.clientID, client != context.header.clientID { return false }
        if let group = fault.group, !Served.groups(of: request).contains(group) { return false }
        if fault.topic != nil,
            !Served.partitions(of: request, in: context).contains(where: {
                context.names($0, as: fault)
            })
        {
            return false
        }
        return Served.canMeet(fault.effect, request)
    }

    private static func noteReader(of request: Request, _ context: RequestContext) {
        let names: [TopicPartition] = Served.partitions(of: request, in: context).compactMap {
            topic, index in
            (try? context.loop.find(topic).get()).map {
                TopicPartition(topic: $0.name, partition: PartitionIndex(rawValue: index))
            }
        }
        let ticket: FetchingConnections.Ticket =
            context.connection.fetching ?? .init(of: context.loop.faults.readers)
        context.connection.fetching = ticket
        ticket.note(names, isFetch: key == .fetch, of: context.header.clientID ?? "")
    }
}

extension RequestContext {
    /// Whether a partition of a request is among those to which a fault is limited.
    func names(_ named: RequestedPartition, as fault: Fault) -> Bool {
        guard let name = fault.topic else { return true }
        return named.index == fault.partition ?? named.index
            && (named.topic == .name(name) || (try? loop.find(named.topic).get().name) == name)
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
