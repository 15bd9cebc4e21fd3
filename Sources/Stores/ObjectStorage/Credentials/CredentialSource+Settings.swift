import CloudCredentials
import Configuration
import HttpClient

extension CredentialSource {
    /// Finds the keys for a bucket of S3: those of the settings, or else those of Amazon's chain.
    static func find(
        _ configuration: TierConfiguration, _ environment: [String: String], _ http: HttpClient,
        region: String
    ) throws(SettingError) -> CredentialSource {
        guard configuration.credentialsFile == nil else {
            let setting = "strom.tier.credentials.location"
            throw .conflict([setting], "\(setting) needs strom.tier=gs://BUCKET/PREFIX")
        }
        if let keys = configuration.keys { return .given(keys) }
        if let endpoint = configuration.metadataEndpoint {
            return .instance(InstanceMetadata(http: http, endpoint: endpoint))
        }
        let chain: AwsChain = AwsChain(environment, http: http, region: region)
        do throws(CloudError) {
            if let found = try chain.find(profile: configuration.profile) { return found }
        } catch {
            let hasProfile: Bool = configuration.profile ?? environment["AWS_PROFILE"] != nil
            let setting: String = hasProfile ? "strom.tier.profile" : "strom.tier"
            throw .conflict([setting], "\(setting): \(error.reason)")
        }
        throw .conflict(
            ["strom.tier.access.key"],
            "strom.tier needs credentials for S3: set strom.tier.access.key and "
                + "strom.tier.secret.key, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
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
            do throws(CloudError) {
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
