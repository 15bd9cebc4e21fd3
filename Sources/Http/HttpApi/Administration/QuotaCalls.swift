import Administration
import ClusterMetadata
import Encoding
import KafkaClient

/// The quotas of users, clients and addresses.
enum QuotaCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint("GET", "/quotas") { .json(try list($0)) },
            Endpoint("PATCH", "/quotas") { .json(try change($0)) },
        ]
    }

    private static func list(_ call: ApiCall) throws -> JSON {
        .array(try call.client.quotas(of: []).map(\.json))
    }

    private static func change(_ call: ApiCall) throws -> JSON {
        let body = try call.object("entity", "quotas")
        let entity = try body["entity"].object(QuotaPart.Kind.allCases.map(\.rawValue))
        let parts = try QuotaPart.Kind.allCases.compactMap { kind in
            try entity[kind.rawValue].given.map { QuotaPart(kind, try $0.unlessNull?.name()) }
        }
        let changes = try body["quotas"].object(QuotaKey.allCases.map(\.rawValue)).entries()
            .map { (key: $0, value: try $1.unlessNull?.number()) }
        try call.client.changeQuotas(of: parts, changes)
        return JSON(names: changes.map(\.key))
    }
}
