import CloudCredentials
import Configuration
import Encoding

/// Where the objects of an S3 store are.
struct S3Bucket: Sendable {
    let name: String
    /// What all keys begin with; empty, or it ends with a slash.
    let prefix: String
    /// Such as `http://localhost:9000`; nil for Amazon's own.
    let endpoint: String?
    /// Whether the bucket stands in the path, not in the host.
    let usesPath: Bool

    init(name: String, prefix: String, endpoint: String?, usesPath: Bool? = nil) {
        self.name = name
        self.prefix = prefix.isEmpty ? "" : prefix + "/"
        self.endpoint = endpoint
        // Amazon's wildcard certificates do not cover bucket names with dots, so those go in the path.
        self.usesPath = usesPath ?? (endpoint != nil || name.contains("."))
    }

    /// The host that is signed, and the path in front of a key; the scheme comes with them.
    func address(in region: String) -> (scheme: String, host: String, path: String) {
        let endpoint = endpoint ?? AmazonHosts.url(of: "s3", in: region)
        let scheme = endpoint.hasPrefix("http://") ? "http" : "https"
        // Proxies may drop the scheme's own port, so it is neither sent nor signed.
        let host =
            ResourceAddress(endpoint)?.authority ?? String(endpoint.dropFirst(scheme.count + 3))
        return usesPath
            ? (scheme, host, "/\(name.percentEncoded)") : (scheme, "\(name).\(host)", "")
    }
}
