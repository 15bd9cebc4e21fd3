import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import LakeService
import ObjectStorage
import Security
import Syscalls
import Telemetry

/// Gives a reader who may load a table the keys to its files, as Iceberg's vended credentials.
///
/// The keys to the data directory are the broker's own (``TableKeys``). Those to a bucket come from the store.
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

    let served: TableKeys = TableKeys()
    private let broker: BrokerCore
    private let log: Log
    private let vendor: Result<KeyVendor, SettingError>?
    /// Spares the store a request for each query; the key has the folder, the user, and the end of the token if that counts.
    private let vended: Lock<[String: (keys: KeyVendor.Keys, renewal: Timestamp)]> = Lock([:])

    /// Bounds the memory of the cache, which is emptied when it is full.
    private static let maxVended: Int = 1024
    /// For how long the same keys are handed out, so that a reader gets most of their lifetime.
    private static let reuseMs: Int64 = 300_000

    private static let alertSubject: String = "keys for readers"

    init(_ broker: BrokerCore, log: Log) {
        self.broker = broker
        self.log = log
        vendor = broker.configuration.lake.readerRole.map { role in
            Result { () throws(SettingError) in try KeyVendor(role) }
        }
    }

    /// Returns nil if readers need their own keys; it may wait for the store.
    func grant(to table: LakeTable, in store: LakeStore, for request: RouteRequest)
        throws(CatalogError) -> Grant?
    {
        let end: Timestamp? = broker.configuration.lake.keysOutlastToken ? nil : request.rights.end
        let names: String = request.segments.prefix(4).map(\.percentEncoded).joined(separator: "/")
        let renewal: JSON = .string("v1/\(names)/credentials")
        if store.isServed { return servedGrant(to: table, for: request, until: end, renewal) }
        // The folder of an outside catalog's table is that catalog's choice, and may have other tables in it.
        guard table.outsideName == nil, let prefix = try? store.prefix(of: table),
            let keys = try keys(to: "\(store.url)/\(prefix)", for: request.principal, until: end)
        else { return nil }
        return Grant(
            location: table.pointer.location,
            config: keys.properties.map { ($0.name, .string($0.value)) } + [
                (keys.renewalProperty, renewal)
            ])
    }

    private func keys(to url: String, for user: Principal, until end: Timestamp?)
        throws(CatalogError) -> KeyVendor.Keys?
    {
        let now: Timestamp = .now()
        let name: String = "\(url) \(end?.rawValue ?? 0) \(user)"
        if let known = vended.withLock({ $0[name] }), now < known.renewal { return known.keys }
        let keys: KeyVendor.Keys
        switch vendor {
        case nil: return nil
        case .failure(let error)?: throw failure(error.message)
        case .success(let vendor)?:
            do throws(ObjectStoreError) {
                keys = try vendor.keys(to: url, for: user.name, until: end, at: now)
            } catch {
                throw failure(error.reason)
            }
        }
        broker.alerts.clear(.failingStore, subject: Self.alertSubject)
        let reuseMs: Int64 = min(Self.reuseMs, (keys.end.rawValue - now.rawValue) / 10)
        vended.withLock { all in
            if all.count >= Self.maxVended { all.removeAll() }
            all[name] = (keys, Timestamp(rawValue: now.rawValue + reuseMs))
        }
        return keys
    }

    /// Raises an alert, which the next keys end, and returns the reader's error.
    private func failure(_ reason: String) -> CatalogError {
        let alert = NodeAlert(
            .failingStore, subject: Self.alertSubject,
            problem: "the token service gives no keys for the readers of tables: \(reason)",
            advice:
                "Check strom.lake.reader.role and strom.lake.reader.sts.endpoint. Then load a table, which ends this alert."
        )
        if broker.alerts.raise(alert) { log.warning(alert.problem) }
        return CatalogError(503, alert.problem)
    }

    /// The keys to this broker's files, at the address where the client has reached the catalog.
    private func servedGrant(
        to table: LakeTable, for request: RouteRequest, until limit: Timestamp?, _ renewal: JSON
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
        if isRenewable {
            // A client renews only keys that have a session token; the broker does not read it.
            config += [
                ("s3.session-token", "strom"), ("s3.session-token-expires-at-ms", "\(end)"),
                ("client.refresh-credentials-endpoint", renewal),
            ]
        }
        return Grant(location: table.pointer.location, config: config)
    }
}
