import CloudCredentials
package import Configuration
import HttpClient
import Syscalls

/// Opens the store that the settings name.
package enum ObjectStores {
    /// Opens the store, or throws an error that names the wrong setting.
    ///
    /// It contacts no server, because the server may be down for a while. `setting` is the one that names the store.
    package static func open(
        _ configuration: TierConfiguration, of setting: String = "strom.tier",
        environment: [String: String] = Environment.all()
    ) throws(SettingError) -> any ObjectStore {
        let environment = environment.filter { !$0.value.isEmpty }
        switch configuration.location {
        // A broken lake stops no producer, so it must not stop a start.
        case .folder(let path) where setting == "strom.lake.store":
            return FolderStore(whenPossible: path)
        case .folder(let path):
            do throws(ObjectStoreError) {
                return try FolderStore(path)
            } catch {
                throw .conflict([setting], "\(setting): \(error.reason)")
            }
        case .bucket(let name, let prefix):
            return try s3(name, prefix, configuration, environment)
        case .googleBucket(let name, let prefix):
            return try google(name, prefix, configuration, environment)
        }
    }

    /// Google's XML API is that of S3, with an access token in the place of the signature.
    private static func google(
        _ name: String, _ prefix: String, _ configuration: TierConfiguration,
        _ environment: [String: String]
    ) throws(SettingError) -> S3Store {
        let http = try client(authorities: configuration.authorities)
        let credentials = try CredentialSource.findForGoogle(configuration, environment, http)
        let bucket = S3Bucket(
            name: name, prefix: prefix,
            endpoint: configuration.endpoint ?? "https://storage.googleapis.com",
            usesPath: configuration.usesPath)
        return S3Store(
            client: try S3Client(
                bucket, region: configuration.region ?? "auto", http: http,
                credentials: CredentialCache(credentials)),
            encryption: ServerEncryption(configuration))
    }

    private static func s3(
        _ name: String, _ prefix: String, _ configuration: TierConfiguration,
        _ environment: [String: String]
    ) throws(SettingError) -> S3Store {
        let profile = AwsProfiles(environment).read()[
            configuration.profile ?? environment["AWS_PROFILE"] ?? "default"]
        let given: String? =
            configuration.region ?? environment["AWS_REGION"] ?? environment["AWS_DEFAULT_REGION"]
            ?? profile?["region"]
        let region: String = given.flatMap { $0 == "aws-global" ? nil : $0 } ?? "us-east-1"
        let http = try client(
            authorities: configuration.authorities ?? environment["AWS_CA_BUNDLE"]
                ?? profile?["ca_bundle"])
        let credentials = try CredentialSource.find(
            configuration, environment, http, region: region)
        let found = try endpoint(environment, profile)
        let bucket = S3Bucket(
            name: name, prefix: prefix, endpoint: configuration.endpoint ?? found,
            usesPath: configuration.usesPath)
        return S3Store(
            client: try S3Client(
                bucket, region: region, http: http, credentials: CredentialCache(credentials)),
            encryption: ServerEncryption(configuration))
    }

    /// The endpoint of Amazon's variables or of the profile.
    private static func endpoint(
        _ environment: [String: String], _ profile: AwsProfile?
    ) throws(SettingError) -> String? {
        let given =
            environment["AWS_ENDPOINT_URL_S3"] ?? environment["AWS_ENDPOINT_URL"]
            ?? profile?["endpoint_url"]
        guard let given else { return nil }
        guard let address = TierConfiguration.serverAddress(given) else {
            throw .conflict(
                ["strom.tier.endpoint"],
                "strom.tier.endpoint: \(given), from Amazon's variables or files, is not the address of a server"
            )
        }
        return address
    }

    private static func client(authorities: String?) throws(SettingError) -> HttpClient {
        if let authorities, (try? InputLimit.credentials.contents(of: authorities)) == nil {
            let key = "strom.tier.ca.location"
            throw .conflict([key], "\(key): the file \(authorities) cannot be read")
        }
        do throws(HttpFailure) {
            return try HttpClient(trust: authorities.map { .authorities($0) } ?? .system)
        } catch {
            throw .conflict(["strom.tier"], "strom.tier: a bucket cannot be used: \(error.reason)")
        }
    }
}
