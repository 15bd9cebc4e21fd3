import Encoding
import HttpClient
import Security
package import Syscalls

/// Makes the tokens with which a client logs in to Amazon MSK by OAUTHBEARER, as an identity of IAM.
///
/// A token is a presigned URL in Base64, to which nothing is sent. It is the same for all brokers of a region, and has
/// no secret key. Signing takes microseconds, so each login gets a new token, and only the keys are cached.
package struct MskSigner: Sendable {
    private let credentials: CredentialCache
    private let region: String
    private let agent: String

    /// How long a token is valid; all of Amazon's signers ask for this.
    private static let lifetimeSeconds: Int = 900

    /// Finds the region and the keys; it contacts no server.
    ///
    /// `options` are those of the login module of Amazon's library aws-msk-iam-auth. `agent` names this program in
    /// Amazon's logs.
    package init(
        brokers: String, options: [String: String], agent: String,
        environment: [String: String] = Environment.all()
    ) throws(CloudError) {
        let environment: [String: String] = environment.filter { !$0.value.isEmpty }
        let options: [String: String] = options.filter { !$0.value.isEmpty }
        let profile: AwsProfile? = AwsProfiles(environment).read()[
            options["awsProfileName"] ?? environment["AWS_PROFILE"] ?? "default"]
        guard
            let region = AmazonHosts.region(in: brokers) ?? environment["AWS_REGION"]
                ?? environment["AWS_DEFAULT_REGION"] ?? profile?["region"]
        else {
            throw .refused("the address \(brokers) names no region, and AWS_REGION is not set")
        }
        let http: HttpClient
        do throws(HttpFailure) {
            let authorities: String? = environment["AWS_CA_BUNDLE"] ?? profile?["ca_bundle"]
            http = try HttpClient(trust: authorities.map { .authorities($0) } ?? .system)
        } catch {
            throw .refused(error.reason)
        }
        let rolesRegion: String =
            options["awsStsRegion"].flatMap { $0 == "aws-global" ? nil : $0 } ?? region
        let chain: AwsChain = AwsChain(environment, http: http, region: rolesRegion)
        credentials = CredentialCache(try Self.source(options, in: chain, region: rolesRegion))
        self.region = region
        self.agent = agent
    }

    /// As in Amazon's library, a profile goes before a role, so that the same file leads to the same identity.
    private static func source(
        _ options: [String: String], in chain: AwsChain, region: String
    ) throws(CloudError) -> CredentialSource {
        let profile: String? = options["awsProfileName"]
        func found() throws(CloudError) -> CredentialSource {
            if let source = try chain.find(profile: profile) { return source }
            throw .refused(
                "there are no credentials for AWS: set AWS_PROFILE, or AWS_ACCESS_KEY_ID and "
                    + "AWS_SECRET_ACCESS_KEY, or for the role of an EC2 instance "
                    + "\(AwsChain.metadataVariable)=http://169.254.169.254")
        }
        guard profile == nil, let role = options["awsRoleArn"] else { return try found() }
        // In GovCloud the usual address is the one for FIPS.
        let usesFips: Bool = options["awsShouldUseFips"] == "true" && !region.hasPrefix("us-gov-")
        var service: SecurityTokenService = try chain.service(
            for: role, options["awsRoleSessionName"] ?? "aws-msk-iam-auth",
            host: usesFips ? "sts-fips" : "sts")
        service.externalID = options["awsRoleExternalId"]
        guard let accessKey = options["awsRoleAccessKeyId"],
            let secretKey = options["awsRoleSecretAccessKey"]
        else { return .role(service, try found()) }
        let keys: Credentials = Credentials(
            accessKey: accessKey, secretKey: secretKey, token: options["awsRoleSessionToken"])
        return .role(service, .given(keys))
    }

    /// Returns a token that is valid from `now` on; it may ask a server for keys.
    package func token(at now: Timestamp = .now()) throws(CloudError) -> String {
        // Other programs replace temporary keys in a profile, which does not say when they end.
        if case .profile = credentials.source { credentials.doubt() }
        let signature: Signature = Signature(
            credentials: try credentials.current(at: now), region: region, service: "kafka-cluster")
        // Amazon's signers use this domain in all partitions.
        let url: String = signature.presigned(
            host: "kafka.\(region).amazonaws.com", query: [("Action", "kafka-cluster:Connect")],
            forSeconds: Self.lifetimeSeconds, at: now)
        return Base64.address(Array("\(url)&User-Agent=\(agent.percentEncoded)".utf8))
    }
}
