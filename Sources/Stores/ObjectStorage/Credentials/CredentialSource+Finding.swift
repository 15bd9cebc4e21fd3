import Configuration
import HttpClient

extension CredentialSource {
    /// What a search for keys needs to know.
    struct Dependencies {
        let configuration: TierConfiguration
        let environment: [String: String]
        let profiles: AwsProfiles
        let http: HttpClient
        let region: String
    }

    /// Finds the keys for a bucket: those of the settings, of variables, of a web identity, of a profile, or of the
    /// container.
    ///
    /// The metadata service of the machine is used only if a setting has its address.
    static func find(_ place: Dependencies) throws(SettingError) -> CredentialSource {
        let configuration = place.configuration
        let environment = place.environment
        guard configuration.credentialsFile == nil else {
            let setting = "strom.tier.credentials.location"
            throw .conflict([setting], "\(setting) needs strom.tier=gs://BUCKET/PREFIX")
        }
        if let keys = configuration.keys { return .given(keys) }
        if let endpoint = configuration.metadataEndpoint {
            return .instance(InstanceMetadata(http: place.http, endpoint: endpoint))
        }
        if configuration.profile == nil {
            if let keys = place.keysOfVariables { return .given(keys) }
            if let path = environment["AWS_WEB_IDENTITY_TOKEN_FILE"],
                let role = environment["AWS_ROLE_ARN"]
            {
                let session = environment["AWS_ROLE_SESSION_NAME"]
                return .webIdentity(try place.service(for: role, session), tokenFile: path)
            }
        }
        let name = configuration.profile ?? environment["AWS_PROFILE"] ?? "default"
        let profile = place.profiles.read()[name]
        let isNamed = name != "default" || configuration.profile != nil
        // A profile may have only a region.
        if profile.map({ !$0.namesIdentity }) ?? !isNamed, let container = try place.container() {
            return container
        }
        guard profile != nil || isNamed else {
            throw .conflict(
                ["strom.tier.access.key"],
                "strom.tier needs credentials for S3: set strom.tier.access.key and "
                    + "strom.tier.secret.key, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
        }
        return try find(profile: name, place, depth: 0)
    }

    private static func find(
        profile name: String, _ place: Dependencies, depth: Int
    ) throws(SettingError) -> CredentialSource {
        func flaw(_ problem: String) -> SettingError {
            .conflict(["strom.tier.profile"], "strom.tier.profile: \(problem)")
        }
        guard let profile = place.profiles.read()[name] else {
            throw flaw("there is no profile \(name) in ~/.aws/credentials and ~/.aws/config")
        }
        var own: CredentialSource? =
            profile.credentials != nil
            ? .profile(place.profiles, name)
            : profile["credential_process"].map {
                .process(CredentialProcess(command: $0, profile: name))
            }
        if let role = profile["role_arn"] {
            var service = try place.service(for: role, profile["role_session_name"])
            service.externalID = profile["external_id"]
            service.duration = profile["duration_seconds"]
            if let path = profile["web_identity_token_file"] {
                return .webIdentity(service, tokenFile: path)
            }
            // A profile may be its own `source_profile`; it then assumes the role with its own keys.
            if let source = profile["source_profile"], source != name, depth < 5 {
                own = try find(profile: source, place, depth: depth + 1)
            } else if profile["credential_source"] == "EcsContainer" {
                own = try place.container() ?? own
            } else if profile["credential_source"] == "Environment" {
                own = place.keysOfVariables.map { .given($0) } ?? own
            }
            own = own.map { .role(service, $0) }
        }
        guard let own else {
            throw flaw(
                "the profile \(name) has neither aws_access_key_id and aws_secret_access_key, nor "
                    + "credential_process, nor role_arn with web_identity_token_file, source_profile "
                    + "or a credential_source that has keys")
        }
        return own
    }

    /// Finds the credentials for a bucket of Google's: first by the settings, then by Google's variables.
    ///
    /// The metadata server is used only if one of them has its address.
    static func findForGoogle(
        _ configuration: TierConfiguration, _ environment: [String: String], _ http: HttpClient
    ) throws(SettingError) -> CredentialSource {
        if let keys = configuration.keys { return .given(keys) }
        let setting = "strom.tier.credentials.location"
        let found =
            configuration.metadataEndpoint == nil
            ? environment["GOOGLE_APPLICATION_CREDENTIALS"] : nil
        if let path = configuration.credentialsFile ?? found {
            let account = GoogleAccount(http: http, path: path)
            do throws(ObjectStoreError) {
                try account.check()
            } catch {
                throw .conflict([setting], "\(setting): \(error.reason)")
            }
            return .googleAccount(account)
        }
        let host = environment["GCE_METADATA_HOST"]
        guard let endpoint = configuration.metadataEndpoint ?? host.map({ "http://\($0)" }) else {
            throw .conflict(
                [setting],
                "strom.tier needs credentials for Google Cloud Storage: set \(setting), or in Google's "
                    + "cloud strom.tier.metadata.endpoint=http://metadata.google.internal")
        }
        return .googleMetadata(GoogleMetadata(http: http, endpoint: endpoint))
    }
}

extension TierConfiguration {
    fileprivate var keys: Credentials? {
        guard let accessKey, let secretKey else { return nil }
        return Credentials(accessKey: accessKey, secretKey: secretKey, token: sessionToken)
    }
}

extension CredentialSource.Dependencies {
    fileprivate var keysOfVariables: Credentials? {
        guard let accessKey = environment["AWS_ACCESS_KEY_ID"],
            let secretKey = environment["AWS_SECRET_ACCESS_KEY"]
        else { return nil }
        return Credentials(
            accessKey: accessKey, secretKey: secretKey, token: environment["AWS_SESSION_TOKEN"])
    }

    fileprivate func container() throws(SettingError) -> CredentialSource? {
        try ContainerCredentials(environment, http: http).map { .container($0) }
    }

    fileprivate func service(
        for role: String, _ session: String?
    ) throws(SettingError) -> SecurityTokenService {
        let url =
            environment["AWS_ENDPOINT_URL_STS"] ?? environment["AWS_ENDPOINT_URL"]
            ?? AmazonHosts.url(of: "sts", in: region)
        guard let endpoint = ResourceAddress(url), endpoint.scheme != .file else {
            throw .conflict(["strom.tier"], "strom.tier: \(url) is not an address for Amazon's STS")
        }
        return SecurityTokenService(
            http: http, endpoint: endpoint, region: region, role: role, session: session ?? "strom")
    }
}
