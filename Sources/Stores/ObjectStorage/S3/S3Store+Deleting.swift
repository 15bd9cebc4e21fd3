import CloudCredentials
import Encoding
import HttpClient
import Scheduling
import Syscalls

extension S3Store {
    /// The most keys that S3's DeleteObjects takes.
    private static let maxBatchKeys = 1000
    /// A server that has failed at DeleteObjects, but deletes single objects, is not asked for so many batches.
    private static let skippedBatchCount = 1000

    package func delete(_ keys: [String]) throws(ObjectStoreError) {
        var refusals = DeferredRefusal()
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

    package func deleteInAnyOrder(_ keys: [String]) throws(ObjectStoreError) {
        var refusals = DeferredRefusal()
        for start in stride(from: 0, to: keys.count, by: Self.maxBatchKeys) {
            let batch = Array(keys[start...].prefix(Self.maxBatchKeys))
            let isTried = batch.count > 1 && batchesToSkip.withLock { $0 == 0 }
            if isTried, deleteAtOnce(batch) { continue }
            try refusals.note { () throws(ObjectStoreError) in
                // Google has no such request, and a busy broker leaves thousands of objects an hour.
                let failure: Lock<ObjectStoreError?> = Lock(nil)
                ThreadGroup.forEach(
                    batch.count, threads: 1 + batch.count / 64, name: "strom-delete"
                ) { index in
                    if case .unavailable? = failure.withLock({ $0 }) { return }
                    do throws(ObjectStoreError) { try delete([batch[index]]) } catch {
                        failure.withLock { $0 = error }
                    }
                }
                if let error = failure.withLock({ $0 }) { throw error }
                batchesToSkip.withLock { $0 = isTried ? Self.skippedBatchCount : max(0, $0 - 1) }
            }
        }
        try refusals.check()
    }

    /// Returns whether the server has deleted all keys; if not, single requests find the reason.
    private func deleteAtOnce(_ keys: [String]) -> Bool {
        let objects = keys.map {
            "<Object><Key>\(XmlText.encoded(client.bucket.prefix + $0))</Key></Object>"
        }
        let body = Array("<Delete><Quiet>false</Quiet>\(objects.joined())</Delete>".utf8)
        guard keys.allSatisfy(ObjectKey.isValid), let md5 = client.md5(body) else { return false }
        let request = S3Client.Request(
            method: "POST", query: [(name: "delete", value: "")],
            headers: [(name: "content-md5", value: Base64.text(md5))], body: body, room: 8 << 20,
            isLengthy: true)
        guard let reply = try? client.send(request) else { return false }
        let deleted = Set(XmlText(reply.body).elements("Deleted").map { $0["Key"] })
        return keys.allSatisfy { deleted.contains(client.bucket.prefix + $0) }
    }
}
