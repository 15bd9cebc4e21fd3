import CloudCredentials
import Configuration
import Encoding
package import HttpClient
import Security
import Syscalls

/// Signs requests to another service of Amazon with the keys of a bucket.
package struct ServiceSigner: Sendable {
    private let client: S3Client
    private let service: String
    private let region: String

    /// Nil if the store is no bucket.
    package init?(keysOf store: any ObjectStore, service: String, region: String) {
        guard let bucket = store as? S3Store else { return nil }
        client = bucket.client
        self.service = service
        self.region = region
    }

    /// Signs a request with all its headers; it may ask a server for keys.
    package func sign(_ request: inout HttpRequest) throws(ObjectStoreError) {
        guard let address = ResourceAddress(request.url) else {
            throw .refused("its URL has characters that need escapes")
        }
        let path = address.path.prefix { $0 != "?" }
        var query: [(name: String, value: String)] = []
        for field in address.path.dropFirst(path.count + 1).split(separator: "&") {
            let name = field.prefix { $0 != "=" }
            let value = field.dropFirst(name.count + 1)
            query.append((String(name).percentDecoded, String(value).percentDecoded))
        }
        let keys = try client.currentKeys()
        // All services but S3 sign a path that is encoded twice.
        request.headers = Signature(credentials: keys, region: region, service: service).headers(
            request.method, host: address.authority, path: encodedPath(String(path)), query: query,
            others: request.headers.map { (name: $0.name.lowercased(), value: $0.value) },
            payload: HashFunction.sha256.hash(request.body).hexadecimal, at: .now())
    }

    /// Has the next request ask for new keys, because the service may have refused these.
    package func doubtKeys() { client.credentials.doubt() }
}
