import Authorization
import ClusterMetadata
package import KafkaProtocol
package import Security

/// The permissions of the client of one request.
///
/// It exists only if there is an authorizer. ``ApiTable`` then passes each decoded request to `beginAuthorized`, which
/// calls the API's ``Api/authorize(_:_:)``; most are in this folder. Fetches check their topics
/// later, in each read, since a session does not name them again.
package struct Access {
    package let loop: LoopContext
    let client: ConnectionInfo
    private let authorizer: Authorizer
    private let api: ApiKey
    let version: Int16
    /// What the API requires, from its row of the ``ApiTable``.
    private let permissions: [RequiredPermission]

    /// Returns nil if there is no authorizer: every client may do everything.
    init?(_ context: RequestContext) {
        guard let authorizer = context.loop.authorizer else { return nil }
        self.authorizer = authorizer
        loop = context.loop
        client = context.connection
        api = context.header.apiKey
        version = context.version
        permissions = loop.table.permissions(of: api)
    }

    /// Whether the client may do something with a resource, or with the cluster.
    ///
    /// `permission` is one of the API's row. `isAudited` says whether a refusal or a change is logged: not if another
    /// right may be enough, or if the client did not name the resource.
    package func allows(
        _ permission: RequiredPermission, _ name: String = ResourceType.clusterName,
        isAudited: Bool = true
    ) -> Bool {
        assert(permissions.contains(permission), "the row of \(api) lacks \(permission)")
        return has(permission, name, isAudited: isAudited)
    }

    /// Whether the client has a right that the value of a setting or one of Strom's tags requires, and not the API.
    func has(_ permission: RequiredPermission, _ name: String, isAudited: Bool = true) -> Bool {
        let isAllowed = authorizer.allows(
            permission, name, to: &client.requester, by: loop.image.acls)
        guard isAudited else { return isAllowed }
        if !isAllowed {
            authorizer.audit.refused(
                permission, name, client.requester, request: "\(api)", now: loop.now)
        } else {
            noteUse(of: permission, name)
        }
        return isAllowed
    }

    /// Writes an administrative operation to the audit log without checking the right, as when another right allows it.
    func noteUse(of permission: RequiredPermission, _ name: String) {
        guard permission.isAdministrative else { return }
        authorizer.audit.allowed(
            permission, name, client.requester, request: "\(api)", now: loop.now)
    }

    /// Writes to the audit log what the request has changed.
    func noteChange(_ message: String, _ subject: String) {
        authorizer.audit.changed(message, subject, client.requester)
    }

    /// Writes to the audit log that the client, which is no member of the group, sets its offsets.
    func noteReset(of group: String, to offsets: @autoclosure () -> [String]) {
        // Calls of the HTTP API share their connections.
        authorizer.audit.reset(
            group, to: offsets().joined(separator: ","), client.requester,
            series: client.isForHttp ? nil : "\(client.peerAddress)", now: loop.now)
    }

    /// Whether the client may do something with any resource of a type.
    func allowsAny(_ permission: RequiredPermission) -> Bool {
        assert(permissions.contains(permission), "the row of \(api) lacks \(permission)")
        return authorizer.allowsAny(permission, to: &client.requester, by: loop.image.acls)
    }

    /// The error code if the client lacks the first right that the API requires for the type; nil if it has it.
    package func refusal(_ type: ResourceType, _ name: String = ResourceType.clusterName)
        -> ErrorCode?
    {
        guard let permission = permissions.first(where: { $0.type == type }) else {
            preconditionFailure("the row of \(api) names no permission on \(type)")
        }
        return allows(permission, name) ? nil : type.refusal
    }

    /// The error code if the client may not use a topic, or names it by an unknown id; nil if it may use it.
    func refusal(_ topic: RequestedTopic) -> ErrorCode? {
        switch topic {
        case .name(let name): return refusal(.topic, name)
        case .id:
            switch loop.find(topic) {
            case .success(let image): return refusal(.topic, image.name)
            case .failure(let unknown): return unknown.code
            }
        }
    }
}

extension LoopContext {
    /// As ``find(_:)``, but fails if the client may not use the topic; `access` is nil if no check is needed.
    func find(
        _ topic: RequestedTopic, by access: Access?
    ) -> Result<TopicImage, UnknownTopic> {
        guard let access, let code = access.refusal(topic) else { return find(topic) }
        return .failure(UnknownTopic(code: code))
    }
}

extension ResourceType {
    /// The error code for a client that may not use a resource.
    var refusal: ErrorCode {
        switch self {
        case .topic: .topicAuthorizationFailed
        case .group: .groupAuthorizationFailed
        case .cluster: .clusterAuthorizationFailed
        case .transactionalID: .transactionalIdAuthorizationFailed
        case .delegationToken, .user: .delegationTokenAuthorizationFailed
        }
    }
}

/// Begins a request that needs no more checks; without this function the program would have three copies of each API's code.
@inline(never)
func beginAllowed<Served: Api>(
    _: Served.Type, _ request: Served.Request, _ frame: inout MutableRawSpan,
    _ context: RequestContext
) -> Outcome {
    Served.begin(request, frame: &frame, in: context)
}

/// Authorizes a request, and begins the part of it that is allowed.
func beginAuthorized<Served: Api>(
    _: Served.Type, _ request: Served.Request, _ access: Access, _ frame: inout MutableRawSpan,
    _ context: RequestContext
) -> Outcome {
    var request = request
    var context = context
    switch Served.authorize(&request, access) {
    case nil: return beginAllowed(Served.self, request, &frame, context)
    case .whole(let response): return .reply(context.reply(response))
    case .partial(let amend): context.amendment = Amendment(amend)
    }
    let outcome = beginAllowed(Served.self, request, &frame, context)
    // A producer with acks=0 gets no response, so closing the connection is the only way to report the error.
    if case .silence = outcome { return .close(.refusedRecords) }
    return outcome
}
