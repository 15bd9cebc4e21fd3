package import Syscalls
import Telemetry

/// Objects in a bucket of Amazon S3, or of a server that speaks its protocol.
package struct S3Store: ObjectStore {
    let client: S3Client

    package var traffic: StoreTraffic { client.traffic }

    package func put(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try ObjectKey.check(key)
        guard body.count <= MultipartUpload.leastPart else {
            return try MultipartUpload(client, key, body).run()
        }
        let bytes = try body.piece(0..<body.count)
        _ = try client.send(S3Client.Request(method: "PUT", key: key, body: bytes))
    }

    package func read(_ key: String, in range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        try ObjectKey.check(key)
        guard !range.isEmpty else { return [] }
        let bytes = "bytes=\(range.lowerBound)-\(range.upperBound - 1)"
        let reply = try client.send(
            S3Client.Request(
                method: "GET", key: key, headers: [(name: "range", value: bytes)], room: range.count
            )
        )
        // A server may ignore the range. That is fine if it is the whole object.
        guard reply.status == 206 || range.lowerBound == 0, reply.body.count == range.count else {
            throw .damaged("\(key) ends before byte \(range.upperBound)")
        }
        return reply.body
    }

    package func size(of key: String) throws(ObjectStoreError) -> Int {
        try ObjectKey.check(key)
        let reply = try client.send(S3Client.Request(method: "HEAD", key: key))
        guard let size = reply.header("content-length").flatMap({ Int($0) }) else {
            throw .unavailable("the server does not tell the size of \(key)")
        }
        return size
    }

    package func delete(_ keys: [String]) throws(ObjectStoreError) {
        var refusals = Refusals()
        for key in keys {
            try refusals.note { () throws(ObjectStoreError) in
                try ObjectKey.check(key)
                do throws(ObjectStoreError) {
                    _ = try client.send(S3Client.Request(method: "DELETE", key: key))
                } catch .notFound {}
            }
        }
        try refusals.check()
    }

    package func list(
        _ prefix: String, after key: String?
    ) throws(ObjectStoreError) -> [StoredObject] {
        var last = key.map { client.bucket.prefix + $0 }
        while true {
            let page = try page(client.bucket.prefix + prefix, after: last)
            let objects = page.elements("Contents").compactMap(object)
            // Somebody else's objects are left out, and a page may have no others.
            guard objects.isEmpty, page["IsTruncated"] == "true",
                let next = page.elements("Contents").map({ $0["Key"] }).last ?? nil, next != last
            else { return objects }
            last = next
        }
    }

    package func deleteUploads(under prefix: String, before time: Timestamp)
        throws(ObjectStoreError)
    {
        // A thousand at most: the rest waits for the next time.
        let query = [
            (name: "uploads", value: ""), (name: "prefix", value: client.bucket.prefix + prefix),
        ]
        let request = S3Client.Request(method: "GET", query: query, room: 8 << 20)
        let text = XmlText(String(decoding: try client.send(request).body, as: UTF8.self))
        for upload in text.elements("Upload") {
            guard let key = upload["Key"], key.hasPrefix(client.bucket.prefix),
                let id = upload["UploadId"],
                let begun = upload["Initiated"].flatMap(Timestamp.init(iso8601:)), begun < time
            else { continue }
            let own = String(key.dropFirst(client.bucket.prefix.count))
            do throws(ObjectStoreError) {
                _ = try client.send(MultipartUpload.request("DELETE", own, id))
            } catch .unavailable {
                continue  // It has ended in between.
            }
        }
    }

    private func page(_ prefix: String, after key: String?) throws(ObjectStoreError) -> XmlText {
        var query = [
            (name: "list-type", value: "2"), (name: "max-keys", value: "1000"),
            (name: "prefix", value: prefix),
        ]
        if let key { query.append((name: "start-after", value: key)) }
        // A thousand objects with the longest keys.
        let request = S3Client.Request(method: "GET", query: query, room: 8 << 20)
        return XmlText(String(decoding: try client.send(request).body, as: UTF8.self))
    }

    private func object(_ entry: XmlText) -> StoredObject? {
        guard let key = entry["Key"], key.hasPrefix(client.bucket.prefix),
            let size = entry["Size"].flatMap({ Int($0) }),
            let modified = entry["LastModified"].flatMap(Timestamp.init(iso8601:))
        else { return nil }
        let own = String(key.dropFirst(client.bucket.prefix.count))
        return ObjectKey.isValid(own) ? StoredObject(key: own, size: size, modified: modified) : nil
    }
}
