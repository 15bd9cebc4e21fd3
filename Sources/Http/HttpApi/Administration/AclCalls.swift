import Administration
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import Security

/// The endpoints that list, add and delete ACLs.
enum AclCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint("GET", "/acls", query: ["resource_type", "name", "principal"]) {
                .json(try list($0))
            },
            Endpoint("GET", "/acls/rights", query: ["principal"]) { .json(try permissions($0)) },
            Endpoint("POST", "/acls") { .json(try add($0), status: 201) },
            Endpoint("POST", "/acls/delete") { .json(try delete($0)) },
            Endpoint("POST", "/acls/delete/preview", changes: false) { call in
                .json(
                    try call.preview(
                        call.object("acls")["acls"].items().map { .removeAcl(try acl($0)) }))
            },
        ]
    }

    private static func list(_ call: ApiCall) throws -> JSON {
        var filter = AclFilter()
        filter.type = try call.query.choice(
            "resource_type", of: ResourceType.allCases, \.description)
        filter.name = try call.name("name")
        filter.kind = .match
        filter.principal = try call.name("principal").map(Acl.principal(named:))
        let acls = try call.client.withWarnings(call.client.acls(matching: filter))
        try call.hold(rows: acls.count)
        return .array(acls.sorted(by: Acl.isListedBefore).map(\.json))
    }

    private static func permissions(_ call: ApiCall) throws -> JSON {
        guard
            let principal = try call.name("principal").flatMap({
                Principal(Acl.principal(named: $0))
            })
        else { throw ApiError(400, "the parameter principal must name a user") }
        let acls = try call.client.acls(matching: AclFilter())
        try call.hold(rows: acls.count)
        let settings = call.broker.configuration.authorization ?? AuthorizationConfiguration()
        // Only a login tells the groups of a user.
        let user: Principal =
            principal == call.request.principal ? call.request.principal : principal
        return try UserPermissions(of: user, by: call.broker.image.acls, settings).json(among: acls)
        {
            try call.proceed()
            try call.hold(rows: $0)
        }
    }

    private static func add(_ call: ApiCall) throws -> JSON {
        let acls = try call.object("acls")["acls"].items().map { item in
            let acl = try acl(item)
            _ = try item["operation"].choice(
                of: [.all] + acl.pattern.type.operations, \.description)
            try ApiError.failing(with: 400) { try acl.requireEffect() }
            return acl
        }
        try call.client.createAcls(acls)
        return .array(try call.client.withWarnings(acls).map(\.json))
    }

    private static func delete(_ call: ApiCall) throws -> JSON {
        let filters = try call.object("acls")["acls"].items().map { AclFilter(try acl($0)) }
        return .array(try call.client.deleteAcls(matching: filters).map(\.json))
    }

    private static func acl(_ item: BodyValue) throws -> Acl {
        // An ACL can be sent as it was listed, with its warning.
        let item = try item.object([
            "resource_type", "name", "pattern_type", "principal", "host", "operation", "permission",
            "warning",
        ])
        let type = try item["resource_type"].choice(of: ResourceType.allCases, \.description)
        let kind = try item["pattern_type"].given?.choice(of: ResourcePattern.Kind.allCases, \.name)
        let permission = try item["permission"].given?.choice(of: Acl.Permission.allCases, \.name)
        return try Acl(
            ResourcePattern(type, item["name"].name(), kind ?? .literal),
            principal: Acl.principal(named: item["principal"].name()),
            host: item["host"].given?.name() ?? Acl.everywhere,
            item["operation"].choice(of: AclOperation.allCases, \.description), permission ?? .allow
        )
    }
}
