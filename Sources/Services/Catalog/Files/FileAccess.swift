import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import LakeService
import ObjectStorage
import Security
import ServiceToolkit
import Syscalls

/// Gives a reader who may load a table the keys to its files, as Iceberg's vended credentials.
///
/// The keys to the data directory are the broker's own (``VendedCredentials``). Those to a bucket come from the store (``VendedKeys``).
final class FileAccess: Sendable {
    /// What a reader is told.
    struct Grant {
        /// The URL that the table's files begin with.
        let location: String
        let config: [(String, JSON)]

        /// The member of an answer that has the keys for a client that can renew them.
        var credentials: (String, JSON) {
            let entry: JSON = .object([("prefix", .string(location)), ("config", .object(config))])
            return ("storage-credentials", .array([entry]))
        }
    }

    let served: VendedCredentials = VendedCredentials()
    private let broker: BrokerCore
    /// Nil if no role is set, so that the readers of a bucket need keys of their own.
    private let vended: VendedKeys?

    init(_ broker: BrokerCore, vended: VendedKeys?) {
        self.broker = broker
        self.vended = vended
    }

    /// Passes nil to `completion` if readers need their own keys; it does not wait for the token service.
    func grant(
        to table: LakeTable, in store: LakeStore, for request: RouteRequest,
        then completion: @escaping @Sendable (Result<Grant?, CatalogError>) -> Void
    ) {
        let end: Timestamp? =
            broker.configuration.lake.keysOutlastToken ? nil : request.permissions.end
        let renewal: JSON? = Self.renewalPath(for: request)
        if store.isServed {
            return completion(.success(servedGrant(to: table, for: request, until: end, renewal)))
        }
        // The folder of an external catalog's table is that catalog's choice, and may have other tables in it.
        guard let vended, table.outsideName == nil, let prefix = try? store.prefix(of: table)
        else { return completion(.success(nil)) }
        let wanted: VendedKeys.Wanted = VendedKeys.Wanted(
            url: "\(store.url)/\(prefix)", name: request.principal.name, user: request.user,
            end: end)
        vended.get(wanted) { result in
            completion(
                result.map { keys -> Grant? in
                    let config: [(String, JSON)] = keys.properties.map {
                        ($0.name, .string($0.value))
                    }
                    return Grant(
                        location: table.pointer.location,
                        config: config + (renewal.map { [(keys.renewalProperty, $0)] } ?? []))
                })
        }
    }

    /// Where the client gets new keys; nil for a client that could read no file if it were told.
    ///
    /// Iceberg's Java library 1.7 and 1.8 would ask there before its first read, instead of using the keys that it has.
    /// 1.7 takes the path for a whole URL, and 1.8 sends no credentials unless they are a static token.
    private static func renewalPath(for request: RouteRequest) -> JSON? {
        let client: String = request.header("x-client-version") ?? ""
        guard !["Apache Iceberg 1.7.", "Apache Iceberg 1.8."].contains(where: client.hasPrefix)
        else {
            return nil
        }
        let names: String = request.segments.prefix(4).map(\.percentEncoded).joined(separator: "/")
        return .string("v1/\(names)/credentials")
    }

    /// The keys to this broker's files, at the address where the client has reached the catalog.
    private func servedGrant(
        to table: LakeTable, for request: RouteRequest, until limit: Timestamp?, _ renewal: JSON?
    ) -> Grant {
        // Each proxy may append its own scheme, and the first is the client's.
        let schemes: String = request.header("x-forwarded-proto") ?? ""
        let isSecure: Bool = request.usesTLS || schemes.lowercased().hasPrefix("https")
        let (accessKey, secretKey, end) = served.pair(
            for: table.id, request, at: .now(), until: limit
        ) {
            $0.shows(table, in: broker.image)
        }
        var config: [(String, JSON)] = [
            ("s3.endpoint", "\(isSecure ? "https" : "http")://\(request.header("host") ?? "")"),
            ("s3.path-style-access", "true"), ("s3.region", "us-east-1"),
            ("client.region", "us-east-1"), ("s3.access-key-id", .string(accessKey)),
            ("s3.secret-access-key", .string(secretKey)),
        ]
        // Not every client can renew keys, so it must ask for such ones.
        let isRenewable: Bool =
            request.segments.count > 4
            || request.header("x-iceberg-access-delegation")?.contains("vended-credentials") == true
        if isRenewable, let renewal {
            // A client renews only keys that have a session token; the broker does not read it.
            config += [
                ("s3.session-token", "strom"), ("s3.session-token-expires-at-ms", "\(end)"),
                ("client.refresh-credentials-endpoint", renewal),
            ]
        }
        return Grant(location: table.pointer.location, config: config)
    }
}
