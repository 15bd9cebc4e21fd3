import Configuration
package import HttpClient

/// Finds keys where Amazon's clients look for them, and in their order.
///
/// It contacts no server.
package struct AwsChain {
    private let environment: [String: String]
    private let profiles: AwsProfiles
    private let http: HttpClient
    /// The region whose token service gives the keys of roles.
    private let region: String

    /// The variable with the address of the instance metadata service, which has no default.
    static let metadataVariable: String = "AWS_EC2_METADATA_SERVICE_ENDPOINT"

    /// `environment` has no empty values.
    package init(_ environment: [String: String], http: HttpClient, region: String) {
        self.environment = environment
        profiles = AwsProfiles(environment)
        self.http = http
        self.region = region
    }

    /// Finds the keys of variables, of a web identity, of a profile, of the container, or of the machine; nil if
    /// there are none.
    ///
    /// A `profile` that is given is the only place.
    package func find(profile given: String? = nil) throws(CloudError) -> CredentialSource? {
        if let given { return try find(profile: given, depth: 0) }
        if let keys = keysOfVariables { return .given(keys) }
        if let path = environment["AWS_WEB_IDENTITY_TOKEN_FILE"],
            let role = environment["AWS_ROLE_ARN"]
        {
            let session: String? = environment["AWS_ROLE_SESSION_NAME"]
            return .webIdentity(try service(for: role, session), tokenFile: path)
        }
        let name: String = environment["AWS_PROFILE"] ?? "default"
        let profile: AwsProfile? = profiles.read()[name]
        let isNamed: Bool = name != "default"
        // A profile may have only a region.
        if profile.map({ !$0.namesIdentity }) ?? !isNamed {
            if let container = try container() { return container }
            if let instance = instance(of: profile) { return instance }
            guard isNamed else { return nil }
        }
        return try find(profile: name, depth: 0)
    }

    private func find(profile name: String, depth: Int) throws(CloudError) -> CredentialSource {
        guard let profile = profiles.read()[name] else {
            throw .refused("there is no profile \(name) in ~/.aws/credentials and ~/.aws/config")
        }
        var own: CredentialSource? =
            profile.credentials != nil
            ? .profile(profiles, name)
            : profile["credential_process"].map {
                .process(CredentialProcess(command: $0, profile: name))
            }
        if let role = profile["role_arn"] {
            var service: SecurityTokenService = try service(for: role, profile["role_session_name"])
            service.externalID = profile["external_id"]
            service.duration = profile["duration_seconds"]
            if let path = profile["web_identity_token_file"] {
                return .webIdentity(service, tokenFile: path)
            }
            // A profile may be its own `source_profile`; it then assumes the role with its own keys.
            if let source = profile["source_profile"], source != name, depth < 5 {
                own = try find(profile: source, depth: depth + 1)
            } else if profile["credential_source"] == "EcsContainer" {
                own = try container() ?? own
            } else if profile["credential_source"] == "Ec2InstanceMetadata" {
                own = instance(of: profile) ?? own
            } else if profile["credential_source"] == "Environment" {
                own = keysOfVariables.map { .given($0) } ?? own
            }
            own = own.map { .role(service, $0) }
        }
        guard let own else {
            throw .refused(
                "the profile \(name) has neither aws_access_key_id and aws_secret_access_key, nor "
                    + "credential_process, nor role_arn with web_identity_token_file, source_profile "
                    + "or a credential_source that has keys")
        }
        return own
    }

    private var keysOfVariables: Credentials? {
        guard let accessKey = environment["AWS_ACCESS_KEY_ID"],
            let secretKey = environment["AWS_SECRET_ACCESS_KEY"]
        else { return nil }
        return Credentials(
            accessKey: accessKey, secretKey: secretKey, token: environment["AWS_SESSION_TOKEN"])
    }

    private func container() throws(CloudError) -> CredentialSource? {
        try ContainerCredentials(environment, http: http).map { .container($0) }
    }

    private func instance(of profile: AwsProfile?) -> CredentialSource? {
        guard environment["AWS_EC2_METADATA_DISABLED"]?.lowercased() != "true",
            let url = environment[Self.metadataVariable]
                ?? profile?["ec2_metadata_service_endpoint"]
        else { return nil }
        let endpoint: String = url.hasSuffix("/") ? String(url.dropLast()) : url
        return .instance(InstanceMetadata(http: http, endpoint: endpoint))
    }

    /// The token service that gives the keys of a role; `host` is the first label of its name at Amazon.
    func service(
        for role: String, _ session: String?, host: String = "sts"
    ) throws(CloudError) -> SecurityTokenService {
        let url: String =
            environment["AWS_ENDPOINT_URL_STS"] ?? environment["AWS_ENDPOINT_URL"]
            ?? AmazonHosts.url(of: host, in: region)
        guard let endpoint = ResourceAddress(url), endpoint.scheme != .file else {
            throw .refused("\(url) is not an address for Amazon's STS")
        }
        return SecurityTokenService(
            http: http, endpoint: endpoint, region: region, role: role, session: session ?? "strom")
    }
}
