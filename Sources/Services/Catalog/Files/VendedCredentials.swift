import Bytes
import ClusterBroker
import Encoding
import ObjectStorage
import Security
import Syscalls

/// Keys of S3 that open the files of one table for about an hour.
///
/// The access key names the table, the expiry and the reader, which is a principal with its groups at an address.
/// The secret key is an HMAC of it, under a secret of that reader.
/// The readers exist only in memory, so a restart makes all keys invalid.
struct VendedCredentials: Sendable {
    private struct Reader {
        let secret: [UInt8]
        let permissions: RoutePermissions
        /// When its newest keys expire.
        let end: Int64

        func secretKey(of accessKey: String) -> String {
            Base64.address(HashFunction.sha256.code(for: Array(accessKey.utf8), key: secret))
        }
    }

    private let readers = Lock<[String: Reader]>([:])

    /// Bounds the memory; beyond it, the reader whose keys expire first loses them.
    private static let maxReaders = 16_384
    private static let lifetimeMs: Int64 = 3_600_000
    /// Keys stay the same for so long, so that clients can keep their connections.
    private static let stepMs: Int64 = 600_000

    /// Makes keys for a client that may read the table; `opens` tells whether other permissions allow that too.
    func pair(
        for table: Uuid, _ request: RouteRequest, at now: Timestamp, until limit: Timestamp? = nil,
        opens: (RoutePermissions) -> Bool
    ) -> (accessKey: String, secretKey: String, endMs: Int64) {
        let end: Int64 = (now.rawValue / Self.stepMs + 1) * Self.stepMs + Self.lifetimeMs
        let hash = HashFunction.sha256.code(
            for: Array(
                "\(request.principal)\0\(request.principal.groups.encoded.sorted())"
                    .utf8), key: Array("\(request.address)".utf8))
        let name = Base64.address(Array(hash.prefix(18)))
        let reader = readers.withLock { readers in
            // A new login must not revive the keys of a password that has ended.
            let secret = readers[name].flatMap { opens($0.permissions) ? $0.secret : nil }
            let reader = Reader(
                secret: secret ?? RandomBytes.bytes(32), permissions: request.permissions, end: end)
            if readers[name] == nil, let oldest = readers.min(by: { $0.value.end < $1.value.end }),
                oldest.value.end <= now.rawValue || readers.count >= Self.maxReaders
            {
                readers[oldest.key] = nil
            }
            readers[name] = reader
            return reader
        }
        let endMs: Int64 = min(end, limit?.rawValue ?? end)
        let accessKey = "strom.\(table).\(endMs).\(name)"
        return (accessKey, reader.secretKey(of: accessKey), endMs)
    }

    /// The table whose keys have signed the request, and the permissions of the reader who has got them.
    func table(for request: RouteRequest, at now: Timestamp) throws(BucketError) -> (
        id: Uuid, permissions: RoutePermissions
    ) {
        guard let signed = SignedRequest(headers: request.headers) else {
            throw BucketError(403, "sign the request with the keys of a table from /iceberg")
        }
        let parts = signed.accessKey.split(separator: ".").map(String.init)
        guard parts.count == 4, let table = Uuid(parts[1]), let end = Int64(parts[2]) else {
            throw BucketError(403, code: "InvalidAccessKeyId", "the key is not from this catalog")
        }
        guard let reader = readers.withLock({ $0[parts[3]] }),
            signed.isSigned(
                with: reader.secretKey(of: signed.accessKey),
                method: request.isHead ? "HEAD" : "GET",
                path: request.path, query: request.query)
        else {
            throw BucketError(
                403, code: "SignatureDoesNotMatch",
                "the signature is wrong, or the broker was restarted; load the table again")
        }
        guard now.rawValue < end else {
            throw BucketError(
                400, code: "ExpiredToken", "the keys have ended; load the table again")
        }
        return (table, reader.permissions)
    }
}
