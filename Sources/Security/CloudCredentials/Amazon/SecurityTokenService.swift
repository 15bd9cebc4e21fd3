package import Configuration
import Encoding
package import HttpClient
import Security
package import Syscalls
import Telemetry

/// Amazon's service that gives temporary keys for a role (STS).
package struct SecurityTokenService: Sendable {
    let http: HttpClient
    /// Such as `https://sts.eu-central-1.amazonaws.com`.
    let endpoint: ResourceAddress
    let region: String
    let role: String
    /// Names the user of the role in Amazon's logs.
    let session: String
    /// The `ExternalId` that a role in another account may require in addition to the caller's keys.
    var externalID: String?
    /// For how many seconds the keys are to be valid.
    var duration: String?
    /// A policy in JSON that narrows the permissions of the role.
    var policy: String?

    package init(
        http: HttpClient, endpoint: ResourceAddress, region: String, role: String, session: String,
        duration: String? = nil, policy: String? = nil
    ) {
        self.http = http
        self.endpoint = endpoint
        self.region = region
        self.role = role
        self.session = session
        self.duration = duration
        self.policy = policy
    }

    /// Asks for keys with a web identity token.
    func credentials(forToken token: String) throws(CloudError) -> Credentials {
        try ask(
            [
                (name: "Action", value: "AssumeRoleWithWebIdentity"),
                (name: "WebIdentityToken", value: token),
            ],
            signed: { _ in [] })
    }

    /// Requests the role's temporary keys with AssumeRole, signed with the keys of `user`.
    package func credentials(
        for user: Credentials, at now: Timestamp
    ) throws(CloudError) -> Credentials {
        let signature = Signature(credentials: user, region: region, service: "sts")
        var parameters = [(name: "Action", value: "AssumeRole")]
        if let externalID { parameters.append((name: "ExternalId", value: externalID)) }
        if let duration { parameters.append((name: "DurationSeconds", value: duration)) }
        if let policy { parameters.append((name: "Policy", value: policy)) }
        return try ask(parameters) { body in
            signature.headers(
                "POST", host: endpoint.authority, path: endpoint.path, query: [],
                payload: HashFunction.sha256.hash(body).hexadecimal, at: now)
        }
    }

    private func ask(
        _ parameters: [(name: String, value: String)],
        signed: ([UInt8]) -> [(name: String, value: String)]
    ) throws(CloudError) -> Credentials {
        let form = [
            (name: "Version", value: "2011-06-15"), (name: "RoleArn", value: role),
            (name: "RoleSessionName", value: session),
        ]
        var request = HttpRequest(url: endpoint.url, form: parameters + form)
        request.headers += signed(request.body)
        let reply = try http.exchange(request)
        let text = XmlText(reply.body)
        guard text.root != nil, let accessKey = text["AccessKeyId"],
            let secretKey = text["SecretAccessKey"]
        else {
            let error = XmlText(reply.errorBody)
            let problem =
                "no keys for the role \(role): \(endpoint) answers \(reply.status) \(error["Message"] ?? "")"
            let code: String = error["Code"] ?? ""
            let isBusy: Bool =
                reply.status == 429 || code == "IDPCommunicationError"
                || AmazonErrors.isRetriable(code)
            throw 300..<500 ~= reply.status && !isBusy ? .refused(problem) : .unavailable(problem)
        }
        return Credentials(
            accessKey: accessKey, secretKey: secretKey, token: text["SessionToken"],
            expiry: text["Expiration"].flatMap(Timestamp.init(iso8601:)))
    }
}
