import CloudCredentials
package import Configuration
import Encoding
import HttpClient
package import Syscalls

/// Gets temporary keys that can only read the objects below one folder of a bucket.
///
/// S3 and MinIO give them for a role with a session policy (AssumeRole). Google gives a token with a credential access
/// boundary. Neither can be revoked, so keys last an hour at most.
package struct KeyVendor: Sendable {
    /// Keys with the settings that lead to the bucket, by the names of Apache Iceberg's properties.
    package struct Keys: Sendable {
        package let properties: [(name: String, value: String)]
        package let end: Timestamp
        /// The property that tells a reader where it gets new ones.
        package let renewalProperty: String
    }

    private let role: ReaderRole
    private let client: S3Client
    /// The region of the settings, whose token service the broker asks wherever the bucket is.
    private let ownRegion: String

    /// The lifetimes that are asked for; Amazon allows no shorter one.
    private static let seconds: ClosedRange<Int64> = 900...3600

    /// After this time a call is not repeated, because the reader no longer waits.
    private static let retryMs: Int64 = 15_000

    /// Finds the broker's own keys for the bucket; it contacts no server.
    package init(_ role: ReaderRole) throws(SettingError) {
        guard let bucket = try ObjectStores.open(role.store) as? S3Store else {
            preconditionFailure("a role was accepted without a bucket")
        }
        self.role = role
        client = bucket.client
        ownRegion = client.region
    }

    /// Asks for keys to a folder, whose URL ends with a slash; `user` names the session in the store's logs.
    ///
    /// After a passing error it pauses and asks again, as other calls to the store do.
    package func keys(to url: String, for user: String, until end: Timestamp?)
        throws(ObjectStoreError) -> Keys
    {
        let deadline: Instant = Instant.now().advanced(byMilliseconds: Self.retryMs)
        if case .bucket = role.store.location {
            // Readers follow no redirection to another region. The broker's policy may allow only its own prefix.
            let query: [(name: String, value: String)] = [
                ("list-type", "2"), ("max-keys", "1"), ("prefix", client.bucket.prefix),
            ]
            try client.learnRegion(by: S3Client.Request(method: "GET", query: query))
        }
        var attempts: Attempts = Attempts()
        while true {
            do throws(CloudError) {
                let found: Keys = try keys(to: url, for: user, until: end, at: .now())
                client.noteSuccess(after: attempts)
                return found
            } catch {
                guard case .unavailable(let problem) = error, .now() < deadline else {
                    throw ObjectStoreError(error)
                }
                try client.backOff(&attempts, problem, nil)
            }
        }
    }

    private func keys(to url: String, for user: String, until end: Timestamp?, at now: Timestamp)
        throws(CloudError) -> Keys
    {
        let prefix = String(url.dropFirst("s3://\(client.bucket.name)/".count))
        precondition(prefix.hasSuffix("/"), "keys would also open the folder's neighbours")
        guard !prefix.utf8.contains(where: { "*?$'\\".utf8.contains($0) }) else {
            throw .refused("no policy can name \(url), because it has one of * ? $ ' \\")
        }
        if case .googleBucket = role.store.location { return try downscoped(to: prefix, at: now) }
        let wanted: Int64 = end.map { ($0.rawValue - now.rawValue) / 1000 } ?? .max
        let seconds: Int64 = min(max(wanted, Self.seconds.lowerBound), Self.seconds.upperBound)
        return try assumed(for: prefix, by: user, seconds: seconds, at: now)
    }

    // MARK: S3

    /// The server of the bucket if it is not Amazon's; such a server is its own token service.
    private var otherServer: String? {
        client.bucket.endpoint.flatMap { AmazonHosts.has($0) ? nil : $0 }
    }

    private func assumed(for prefix: String, by user: String, seconds: Int64, at now: Timestamp)
        throws(CloudError) -> Keys
    {
        let url: String =
            role.endpoint ?? Environment.value(of: "AWS_ENDPOINT_URL_STS") ?? otherServer
            ?? AmazonHosts.url(of: "sts", in: ownRegion)
        guard let endpoint = ResourceAddress(url) else { throw .refused("\(url) is no address") }
        let letters = user.filter {
            $0.isASCII && ($0.isLetter || $0.isNumber || "_+=,.@-".contains($0))
        }
        let service = SecurityTokenService(
            http: client.http, endpoint: endpoint, region: ownRegion, role: role.name,
            session: "strom-" + letters.prefix(58), duration: String(seconds),
            policy: policy(for: prefix).text)
        let keys: Credentials = try service.credentials(
            for: try client.credentials.current(at: now), at: now)
        let end = Timestamp(rawValue: now.rawValue + seconds * 1000)
        let properties: [(name: String, value: String)] = [
            ("s3.access-key-id", keys.accessKey), ("s3.secret-access-key", keys.secretKey),
            ("s3.session-token", keys.token ?? ""),
            ("s3.session-token-expires-at-ms", "\(min(keys.expiry ?? end, end).rawValue)"),
            ("s3.region", client.region), ("client.region", client.region),
            ("s3.path-style-access", "\(client.bucket.usesPath)"),
        ]
        return Keys(
            properties: properties
                + ((role.readersEndpoint ?? client.bucket.endpoint).map { [("s3.endpoint", $0)] }
                    ?? []),
            end: end, renewalProperty: "client.refresh-credentials-endpoint")
    }

    private func policy(for prefix: String) -> JSON {
        let partition = role.name.split(separator: ":").dropFirst().first ?? "aws"
        let bucket = "arn:\(otherServer == nil ? partition : "aws"):s3:::\(client.bucket.name)"
        func allow(_ action: String, on resource: String, if like: (String, String)? = nil) -> JSON
        {
            let condition: [(String, JSON)] =
                like.map {
                    [("Condition", .object([("StringLike", .object([($0, .string($1))]))]))]
                }
                ?? []
            let members: [(String, JSON)] = [
                ("Effect", "Allow"), ("Action", .string(action)), ("Resource", .string(resource)),
            ]
            return .object(members + condition)
        }
        var statements: [JSON] = [
            allow("s3:GetObject", on: "\(bucket)/\(prefix)*"),
            allow("s3:ListBucket", on: bucket, if: ("s3:prefix", prefix + "*")),
        ]
        if otherServer == nil {
            // A bucket can encrypt by default, so the broker's settings do not tell whether this is needed.
            statements.append(allow("kms:Decrypt", on: "*", if: ("kms:ViaService", "s3.*")))
        }
        return .object([("Version", "2012-10-17"), ("Statement", .array(statements))])
    }

    // MARK: Google Cloud Storage

    private func downscoped(to prefix: String, at now: Timestamp) throws(CloudError) -> Keys {
        // The new token ends with this one, which must therefore be fresh.
        var source: CredentialSource = client.credentials.source
        if case .googleAccount(var account) = source {
            account.scope = GoogleAccount.platformScope
            source = .googleAccount(account)
        }
        let own: Credentials = try source.fetch(at: now)
        let kind: String = "urn:ietf:params:oauth:token-type:access_token"
        let request = HttpRequest(
            url: (role.endpoint ?? "https://sts.googleapis.com") + "/v1/token",
            form: [
                ("grant_type", "urn:ietf:params:oauth:grant-type:token-exchange"),
                ("subject_token_type", kind), ("requested_token_type", kind),
                ("subject_token", own.accessToken ?? ""), ("options", boundary(for: prefix).text),
            ])
        let token: Credentials = try client.http.requestAccessToken(request, at: now)
        // A minute allows for the clocks.
        guard let end = token.expiry ?? own.expiry,
            end.rawValue - now.rawValue <= (Self.seconds.upperBound + 60) * 1000
        else {
            throw .refused("the token of the broker's service account lasts longer than an hour")
        }
        let properties: [(name: String, value: String)] = [
            ("gcs.oauth2.token", token.accessToken ?? ""),
            ("gcs.oauth2.token-expires-at", "\(end.rawValue)"),
        ]
        return Keys(
            properties: properties
                + ((role.readersEndpoint ?? role.store.endpoint).map { [("gcs.service.host", $0)] }
                    ?? []),
            end: end, renewalProperty: "gcs.oauth2.refresh-credentials-endpoint")
    }

    private func boundary(for prefix: String) -> JSON {
        let bucket: String = "projects/_/buckets/\(client.bucket.name)"
        let condition: String =
            "resource.name.startsWith('\(bucket)/objects/\(prefix)') || "
            + "api.getAttribute('storage.googleapis.com/objectListPrefix', '').startsWith('\(prefix)')"
        let rule: JSON = .object([
            ("availableResource", .string("//storage.googleapis.com/" + bucket)),
            ("availablePermissions", .array([.string("inRole:" + role.name)])),
            ("availabilityCondition", .object([("expression", .string(condition))])),
        ])
        return .object([("accessBoundary", .object([("accessBoundaryRules", .array([rule]))]))])
    }
}
