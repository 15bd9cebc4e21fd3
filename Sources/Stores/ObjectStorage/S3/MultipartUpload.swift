import CloudCredentials
import HttpClient

/// Uploads a large object in parts, of which one lies in memory at a time.
struct MultipartUpload {
    /// Larger objects are uploaded in parts of this size.
    static let minPartBytes = 8 << 20
    /// S3 allows 10,000 parts.
    private static let maxParts = 10_000

    private let store: S3Store
    private let key: String
    private let body: any ObjectBody
    private var client: S3Client { store.client }

    init(_ store: S3Store, _ key: String, _ body: any ObjectBody) {
        self.store = store
        self.key = key
        self.body = body
    }

    /// Stores the object, or gives up the parts that were uploaded.
    func run() throws(ObjectStoreError) {
        let begun = try client.send(
            S3Client.Request(
                method: "POST", key: key, query: [(name: "uploads", value: "")],
                headers: store.encryption.headers, expected: .document("UploadId")))
        let upload = XmlText(begun.body)["UploadId"] ?? ""
        do throws(ObjectStoreError) {
            try complete(upload, try uploadParts(upload, begun))
        } catch {
            // Parts that remain are billed until the sweep deletes them.
            _ = try? client.send(request("DELETE", upload))
            throw error
        }
    }

    /// Returns the tags by which the server knows the parts.
    private func uploadParts(_ upload: String, _ begun: HttpReply) throws(ObjectStoreError)
        -> [String]
    {
        let size = max(Self.minPartBytes, (body.count + Self.maxParts - 1) / Self.maxParts)
        var tags: [String] = []
        for start in stride(from: 0, to: body.count, by: size) {
            var part = request("PUT", upload)
            part.query.append((name: "partNumber", value: "\(tags.count + 1)"))
            part.body = try body.piece(start..<min(start + size, body.count))
            part.expected = .tag
            let reply = try client.send(part)
            if tags.isEmpty { try store.encryption.check(begun, reply) }
            tags.append(reply.header("etag") ?? "")
        }
        return tags
    }

    private func complete(_ upload: String, _ tags: [String]) throws(ObjectStoreError) {
        let parts = tags.enumerated().map { index, tag in
            "<Part><PartNumber>\(index + 1)</PartNumber><ETag>\(tag)</ETag></Part>"
        }
        var request = request("POST", upload)
        request.body = Array(
            "<CompleteMultipartUpload>\(parts.joined())</CompleteMultipartUpload>".utf8)
        request.expected = .document("ETag")
        request.isLengthy = true
        do throws(ObjectStoreError) {
            _ = try client.send(request)
        } catch {
            // The answer to an earlier attempt may have been lost. The key is new, so the object is this one.
            guard (try? store.size(of: key)) == body.count else { throw error }
        }
    }

    private func request(_ method: String, _ upload: String) -> S3Client.Request {
        Self.request(method, key, upload)
    }

    /// A request about an upload that has begun.
    static func request(_ method: String, _ key: String, _ upload: String) -> S3Client.Request {
        S3Client.Request(method: method, key: key, query: [(name: "uploadId", value: upload)])
    }
}
