internal import Bytes
internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import Configuration
internal import KafkaMessages
package import KafkaProtocol
import Relaying
package import Security
import Telemetry

/// The APIs that a broker answers, by key.
///
/// For each frame the table reads the header, finds the row, and checks the login and the listener. The row then
/// decodes the body within a memory budget, and forwards the request to the controller or authorizes and begins it.
/// A request that may take long takes these steps on a worker (``Placement``).
/// ApiVersions advertises the same rows, so it cannot name an API that is not served.
package struct ApiTable: Sendable {
    /// In order of their keys.
    package let rows: [Row]
    /// By the index of the key.
    private let byKey: [Row?]
    /// What each API requires, by the index of its key.
    private let permissions: [[RequiredPermission]]
    /// See ``served(by:)``.
    var workers: Workers?
    /// The bytes of the requests that wait for a worker to begin them; all loops share it.
    let backlog: Tally = Tally()

    /// Creates a table from rows that are sorted by key.
    package init(_ rows: [Row]) {
        self.rows = rows
        var byKey: [Row?] = []
        for row in rows {
            let index = row.key.index
            precondition(byKey.count <= index, "the rows stand in order of their keys")
            byKey.append(contentsOf: repeatElement(nil, count: index - byKey.count))
            byKey.append(row)
        }
        self.byKey = byKey
        permissions = byKey.map { $0?.permissions ?? [] }
    }

    /// Returns the table with more rows; a row replaces one that has the same key.
    package func adding(_ more: [Row]) -> ApiTable {
        let kept = rows.filter { row in !more.contains { $0.key == row.key } }
        return ApiTable((kept + more).sorted { $0.key.index < $1.key.index }).served(by: workers)
    }

    /// The row of an API, or nil where it is not answered.
    package func row(_ key: ApiKey) -> Row? {
        let index = key.index
        return byKey.indices.contains(index) ? byKey[index] : nil
    }

    /// What an API requires of its clients, where there is an authorizer.
    func permissions(of key: ApiKey) -> [RequiredPermission] { permissions[key.index] }

    /// One API: its versions, its permissions, and the function that serves it.
    package struct Row: Sendable {
        package let key: ApiKey
        package let versions: ClosedRange<Int16>
        package let announced: ClosedRange<Int16>
        package let firstFlexibleVersion: Int16
        /// What the API requires.
        ///
        /// A request may need only some of it; see ``Api/authorize(_:_:)``.
        package let permissions: [RequiredPermission]
        /// Whether other nodes may need it before the broker takes part in the cluster.
        let isForNodes: Bool
        /// Whether Kafka serves it to clients of brokers.
        let isForBrokers: Bool
        /// Whether Kafka serves it on listeners for controllers.
        let isForControllers: Bool
        let placement: Placement
        /// Decodes the body that begins at the position, and begins the request.
        let begin: @Sendable (inout MutableRawSpan, Int, RequestContext) -> Outcome

        /// Creates the row of an API; it is generic, so that the compiler can specialize the API's path.
        package init<Served: Api>(_ api: Served.Type, needs permissions: [RequiredPermission]) {
            self.permissions = permissions
            key = api.key
            versions = api.versions
            announced = api.announced
            firstFlexibleVersion = Served.Request.flexibleFrom
            isForNodes = ApiTable.neededByNodes.contains(api.key)
            let listeners = ApiFacts.of(key: api.key.rawValue)?.listeners ?? []
            isForBrokers = listeners.contains(.broker)
            isForControllers = listeners.contains(.controller)
            placement = Placement(of: api.key)
            begin = { [placement] frame, position, context in
                if placement.needsWorker(forFrameOf: frame.byteCount),
                    let workers = context.loop.workers
                {
                    return .wait(
                        WorkerWait(frame.bytes, bodyAt: position, in: context, on: workers))
                }
                guard
                    let (request, parts) = decode(
                        Served.Request.self, frame.bytes, position, context.version,
                        context.loop.memory)
                else { return .close(.malformed) }
                if Served.isSlow(request), let workers = context.loop.workers {
                    return .wait(
                        WorkerWait(frame.bytes, bodyAt: position, in: context, on: workers))
                }
                guard
                    parts <= MetadataImage.spareMentions
                        || Served.mentionCount(of: request) <= context.image.maxMentions
                else { return .close(.malformed) }
                let byteCount: Int = max(
                    parts * ApiTable.partByteCount, Served.repeatedNameBytes(of: request))
                guard context.loop.memory.take(forWork: byteCount) else {
                    return .close(.responseSize)
                }
                if Served.isForController(request), !context.broker.controller.isActive,
                    !Served.isRefusedByBroker(request, in: context)
                {
                    return .forward
                }
                guard let access = Access(context) else {
                    return beginAllowed(Served.self, request, &frame, context)
                }
                return beginAuthorized(Served.self, request, access, &frame, context)
            }
        }
    }
}

extension RequestHeader {
    /// Stands for the header that a token does not have.
    fileprivate static let bare = RequestHeader(
        apiKey: .saslAuthenticate, apiVersion: 0, correlationID: 0, clientID: nil)
}

extension ApiTable {
    /// Begins the request in a frame.
    ///
    /// A frame whose header or body is malformed, an unknown key and a version that is not answered
    /// end the connection (C-3, C-17), except for ApiVersions, whose response lists the supported versions.
    package func begin(
        _ frame: inout MutableRawSpan, in loop: LoopContext, on connection: ConnectionInfo
    ) -> Outcome {
        if let login = connection.login, login.takesBareToken {
            return SaslAuthenticate.begin(
                bare: frame.bytes,
                in: RequestContext(loop: loop, header: .bare, connection: connection))
        }
        guard let (header, position) = header(of: frame.bytes) else { return .close(.malformed) }
        let context = RequestContext(loop: loop, header: header, connection: connection)
        if connection.route == nil {
            connection.route = loop.image.route(of: header.clientID ?? "")
        }
        connection.facts.note(header, now: loop.now)
        if let outcome = connection.line?.begin(frame.bytes, bodyAt: position, in: context) {
            connection.facts.isPassedOn = true
            return outcome
        }
        if !loop.samples.isEmpty {
            for sample in loop.samples { sample.countRequest(of: connection) }
        }
        guard let row = row(header.apiKey) else { return .close(.unsupportedRequest) }
        if let end = loop.loginProblem(of: connection, for: header.apiKey) { return .close(end) }
        guard row.versions.contains(header.apiVersion) else {
            guard header.apiKey != .apiVersions else { return .reply(refusal(in: context)) }
            connection.facts.unsupported = (header.apiKey, header.apiVersion)
            return .close(.unsupportedVersion)
        }
        guard row.isServed(on: connection, in: loop) else { return .close(.unsupportedRequest) }
        guard loop.isServing || row.isForNodes,
            loop.hasMetadata || row.permissions.isEmpty
                || loop.canAuthorizeEarly(connection, for: row.key)
        else { return .close(.notServing) }
        return row.serve(&frame, position, context)
    }

    /// The response to an ApiVersions request of an unknown version: all APIs, encoded in the oldest version (C-4).
    private func refusal(in context: RequestContext) -> Reply {
        let response: ApiVersionsResponse = .init(
            errorCode: ErrorCode.unsupportedVersion.rawValue,
            apiKeys: announced(to: context.connection, in: context.loop))
        return context.replyHeader.reply(response, version: 0)
    }

    /// Reads the header, and where the body begins.
    private func header(of frame: RawSpan) -> (RequestHeader, Int)? {
        // A client id has at most half of these bytes, and the rest could be millions of unknown tags.
        let front: RawSpan = frame.extracting(first: Self.maxBytesOnLoop)
        var reader = ByteReader(front, budget: ByteReader.budget(forFrameOf: front.byteCount))
        let header = try? RequestHeader(from: &reader) { row($0)?.firstFlexibleVersion ?? .max }
        return header.map { ($0, reader.position) }
    }
}

extension ApiTable.Row {
    /// Begins a request that its connection may send, within the client's quotas and the limits on memory.
    func serve(_ frame: inout MutableRawSpan, _ position: Int, _ context: RequestContext) -> Outcome
    {
        // A relayed frame counts against its client's quotas, and not against those of the relay.
        let outcome: Outcome =
            context.loop.image.quotas.isEmpty || key == .relay
            ? begin(&frame, position, context) : beginMeasured(&frame, position, context)
        if context.loop.memory.endWork() { return .later }
        if case .forward = outcome, !context.connection.isForwarded {
            return context.forward(frame.bytes)
        }
        return outcome
    }
}

extension ApiTable {
    /// What it takes to answer an element of a request, while the answer is put together and encoded; an API
    /// that takes more asks for it itself.
    static let partByteCount = 400
}

/// Decodes a body, and says how many elements its arrays have; nil where it is malformed, or takes more
/// memory than there is for it.
private func decode<Request: RequestMessage>(
    _: Request.Type, _ frame: RawSpan, _ position: Int, _ version: Int16, _ memory: LoopMemory
) -> (Request, parts: Int)? {
    func decode(within budget: Int) -> (Request, parts: Int)? {
        var reader = ByteReader(frame, budget: budget)
        reader.skip(position)
        guard let request = try? Request(from: &reader, version: version) else { return nil }
        return (request, reader.partCount)
    }
    let most = ByteReader.budget(forFrameOf: frame.byteCount)
    guard most > memory.allowance else { return decode(within: most) }
    // Most large requests have few elements with many bytes each. Those bytes are not copied, so the allowance suffices.
    if let request = decode(within: memory.allowance) { return request }
    return memory.budget(upTo: most).flatMap(decode)
}
