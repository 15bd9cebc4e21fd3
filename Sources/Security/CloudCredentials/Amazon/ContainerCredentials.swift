import Configuration
import Encoding
import HttpClient
import Syscalls

/// The agent from which a container gets the keys of its role: in ECS, Fargate and EKS Pod Identity.
package struct ContainerCredentials: Sendable {
    private let http: HttpClient
    let address: ResourceAddress
    private let givenToken: String?
    private let tokenFile: String?

    /// The agent of ECS.
    private static let taskAgent = "169.254.170.2"
    /// The hosts that Amazon's clients ask without TLS, beside loopback addresses.
    private static let agents = [taskAgent, "169.254.170.23", "fd00:ec2::23", "localhost"]

    /// Reads the variables that the container was started with; nil if they name no agent.
    init?(_ environment: [String: String], http: HttpClient) throws(CloudError) {
        let relative = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"
        let full = "AWS_CONTAINER_CREDENTIALS_FULL_URI"
        let path = environment[relative]
        guard let url = path.map({ "http://\(Self.taskAgent)\($0)" }) ?? environment[full] else {
            return nil
        }
        guard let address = ResourceAddress(url), Self.mayAsk(address) else {
            throw .refused(
                path == nil
                    ? "\(full) must be a URL of https, or of http with a loopback address or that of Amazon's agent"
                    : "\(relative) must be a path")
        }
        self.http = http
        self.address = address
        givenToken = environment["AWS_CONTAINER_AUTHORIZATION_TOKEN"]
        tokenFile = environment["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"]
    }

    private static func mayAsk(_ address: ResourceAddress) -> Bool {
        guard address.scheme == .http else { return address.scheme == .https }
        return agents.contains(address.host) || IPAddress(address.host)?.isLoopback == true
    }

    /// Asks for the keys of the container's role.
    func credentials() throws(CloudError) -> Credentials {
        var request = HttpRequest(
            method: "GET", url: address.url, ignoresProxy: address.scheme == .http)
        var proof = givenToken
        if let tokenFile { proof = try token(inFile: tokenFile) }
        if let proof {
            request.headers = [(name: "authorization", value: proof)]
        }
        let agent = "the container's agent at \(address.authority)"
        let answer = try http.requestCredentials(request, at: agent)
        guard let credentials = Credentials(JSON(reading: answer)) else {
            throw .refused("the answer of \(agent) has no AccessKeyId and SecretAccessKey")
        }
        return credentials
    }
}
