import Encoding
import HttpClient
package import Syscalls

/// Objects in a bucket of Amazon S3, or of a server that speaks its protocol.
package struct S3Store: ObjectStore {
    let client: S3Client
    var encryption = ServerEncryption()
    let batchesToSkip = Lock(0)

    /// Up to this size, computing an MD5 takes less time than a request.
    private static let maxHashedBytes = 4 << 20

    package var traffic: StoreTraffic { client.traffic }

    package func put(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try ObjectKey.check(key)
        try unlessStored(body, as: key) { () throws(ObjectStoreError) in
            guard body.count <= MultipartUpload.minPartBytes else {
                return try MultipartUpload(self, key, body).run()
            }
            _ = try upload(body.piece(0..<body.count), as: key)
        }
    }

    /// An ETag that is the MD5 of the bytes shows that the store has them all, which saves the second request.
    package func putAndCheck(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        guard body.count <= Self.maxHashedBytes else {
            try put(key, body)
            return try check(key, hasSize: body.count)
        }
        try ObjectKey.check(key)
        try unlessStored(body, as: key) { () throws(ObjectStoreError) in
            let bytes = try body.piece(0..<body.count)
            let tag = try upload(bytes, as: key)
            if let md5 = client.md5(bytes), tag == "\"\(md5.hexadecimal)\"" { return }
            try check(key, hasSize: body.count)
        }
    }

    /// Runs an upload, and ignores its refusal if the object is there with the same bytes.
    ///
    /// A bucket with a retention policy refuses to overwrite an object, even if only the first answer was lost.
    private func unlessStored(
        _ body: any ObjectBody, as key: String, _ upload: () throws(ObjectStoreError) -> Void
    ) throws(ObjectStoreError) {
        do throws(ObjectStoreError) {
            try upload()
        } catch {
            guard case .refused = error, (try? has(body, as: key)) == true else { throw error }
        }
    }

    private func has(_ body: any ObjectBody, as key: String) throws(ObjectStoreError) -> Bool {
        let reply: HttpReply = try client.send(
            S3Client.Request(method: "HEAD", key: key, expected: .size))
        guard reply.length == body.count else { return false }
        try encryption.check(reply)
        for start in stride(from: 0, to: body.count, by: Self.maxHashedBytes) {
            let range: Range<Int> = start..<min(start + Self.maxHashedBytes, body.count)
            guard try read(key, in: range) == body.piece(range) else { return false }
        }
        return true
    }

    /// Returns the ETag of the new object.
    private func upload(_ bytes: [UInt8], as key: String) throws(ObjectStoreError) -> String? {
        var reply = try client.send(
            S3Client.Request(method: "PUT", key: key, headers: encryption.headers, body: bytes))
        if reply.header("etag") == nil {
            // Without an ETag the response does not prove that the object was stored, so a HEAD request checks that.
            guard let head = try? head(key), head.length == bytes.count else {
                throw .unavailable("the server answers \(reply.status), but does not have \(key)")
            }
            reply = head
        }
        do throws(ObjectStoreError) {
            try encryption.check(reply)
        } catch {
            try? delete([key])
            throw error
        }
        return reply.header("etag")
    }

    package func read(_ key: String, in range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        try ObjectKey.check(key)
        guard !range.isEmpty else { return [] }
        // There is room for the description of an error too.
        let request = S3Client.Request(
            method: "GET", key: key, room: max(range.count, 1024), expected: .bytes(range))
        do throws(ObjectStoreError) {
            return try client.send(request).body
        } catch .damaged {
            throw .damaged("\(key) ends before byte \(range.upperBound)")
        }
    }

    package func size(of key: String) throws(ObjectStoreError) -> Int {
        try ObjectKey.check(key)
        return try head(key).length ?? 0
    }

    private func head(_ key: String) throws(ObjectStoreError) -> HttpReply {
        let request = S3Client.Request(method: "HEAD", key: key, expected: .size)
        do throws(ObjectStoreError) { return try client.send(request) } catch .refused {}
        // The reply to HEAD has no body. Only a read shows the reason, and so renews credentials that have expired.
        do throws(ObjectStoreError) { _ = try read(key, in: 0..<1) } catch .damaged {}
        return try client.send(request)
    }

    package func list(
        _ prefix: String, after key: String?
    ) throws(ObjectStoreError) -> [StoredObject] {
        try S3Listing(client: client, prefix: prefix).objects(after: key).objects
    }

    package func listAll(_ prefix: String) throws(ObjectStoreError) -> [StoredObject] {
        var all: [StoredObject] = []
        while true {
            let page = try S3Listing(client: client, prefix: prefix).objects(after: all.last?.key)
            all += page.objects
            guard page.goesOn else { return all }
        }
    }

    package func deleteUploads(
        under prefix: String, before time: Timestamp
    ) throws(ObjectStoreError) {
        var refusals = DeferredRefusal()
        for upload in try S3Listing(client: client, prefix: prefix).uploads(before: time) {
            try refusals.note { () throws(ObjectStoreError) in
                do throws(ObjectStoreError) {
                    _ = try client.send(MultipartUpload.request("DELETE", upload.key, upload.id))
                } catch .unavailable, .notFound {
                    // The upload has finished since it was listed.
                }
            }
        }
        try refusals.check()
    }
}
