import Bytes
import ClusterBroker
import ClusterMetadata
import Encoding
import LakeService
import ObjectStorage
import Security
import Syscalls

/// Serves the tables in the data directory as a bucket of S3, path-style: HEAD, GET with a range, and ListObjectsV2.
struct ServedBucket: Sendable {
    let broker: BrokerCore
    let lake: LakeService
    let keys: VendedCredentials

    /// Answers a request; it blocks while it reads files.
    func answer(_ request: RouteRequest, at now: Timestamp) -> HttpAnswer {
        do throws(BucketError) {
            guard request.method == "GET" else { throw BucketError(405, "the files are read-only") }
            let names = request.path.utf8.drop { $0 == UInt8(ascii: "/") }
            let bucket = String(decoding: names.prefix { $0 != UInt8(ascii: "/") }, as: UTF8.self)
            let key = String(decoding: names.dropFirst(bucket.utf8.count + 1), as: UTF8.self)
            let (table, permissions) = try keys.table(for: request, at: now)
            let (store, folder) = try folder(of: table, in: bucket, permissions)
            if !key.isEmpty {
                let object = try ServedObject(key.percentDecoded, in: folder, of: store)
                return try object.answer(range: request.header("range"), isHead: request.isHead)
            }
            if request.isHead { return HttpAnswer(200, []) }
            return try BucketListing(request.query).answer(
                bucket: bucket, folder: folder, in: store)
        } catch {
            return error.answer
        }
    }

    /// The store, and what the keys of the table's objects begin with.
    private func folder(of id: Uuid, in bucket: String, _ permissions: RoutePermissions)
        throws(BucketError)
        -> (FolderStore, String)
    {
        guard let store = try? lake.store(on: broker), store.isServed,
            store.url == "s3://" + bucket,
            let files = store.objects as? FolderStore
        else { throw BucketError(404, code: "NoSuchBucket", "this broker has no such bucket") }
        guard let table = broker.image.lakeTables[id], table.state != .dropped,
            let folder = try? store.prefix(of: table)
        else { throw BucketError(403, "the table of these keys was dropped") }
        guard
            table.resourceNames(in: broker.image).allSatisfy({
                permissions.allows(.read, onTopic: $0)
            })
        else {
            throw BucketError(
                403,
                "the user of these keys can no longer authenticate, or has lost the permission to read the table"
            )
        }
        return (files, folder)
    }
}
