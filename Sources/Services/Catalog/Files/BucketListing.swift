import ClusterBroker
import Encoding
import ObjectStorage
import Telemetry

/// A page of ListObjectsV2.
///
/// It shows only the objects of one table, whatever its prefix.
struct BucketListing {
    private let query: [String: String]
    private let prefix: String
    private let limit: Int
    /// The key after which the page begins.
    private let start: String?

    init(_ parameters: [(name: String, value: String)]) throws(BucketError) {
        query = Dictionary(parameters.map { ($0.name, $0.value) }) { first, _ in first }
        guard query["list-type"] == "2" else {
            throw BucketError(501, "a bucket answers only ListObjectsV2")
        }
        let token = query["continuation-token"].map { Base64.bytes(ofAddress: $0) }
        guard let limit = Int(query["max-keys"] ?? "1000"), limit >= 0, token != .some(nil) else {
            throw BucketError(400, code: "InvalidArgument", "max-keys or the token is not valid")
        }
        prefix = query["prefix"] ?? ""
        self.limit = min(limit, 1000)
        start = token?.map { String(decoding: $0, as: UTF8.self) } ?? query["start-after"]
    }

    func answer(bucket: String, folder: String, in store: any ObjectStore) throws(BucketError)
        -> HttpAnswer
    {
        let isInside: Bool = prefix.utf8.starts(with: folder.utf8)
        guard isInside || folder.utf8.starts(with: prefix.utf8) else {
            throw BucketError(403, "the keys open only \(folder)")
        }
        let page: (entries: [String], next: String?)
        do throws(ObjectStoreError) {
            page = try self.page(under: isInside ? prefix : folder, in: store)
        } catch {
            throw BucketError(error)
        }
        var xml = #"<ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">"#
        xml += element("Name", bucket) + element("Prefix", spelled(prefix))
        xml += element("KeyCount", String(page.entries.count)) + element("MaxKeys", String(limit))
        xml += element("IsTruncated", String(page.next != nil))
        if let delimiter = query["delimiter"] { xml += element("Delimiter", spelled(delimiter)) }
        if query["encoding-type"] == "url" { xml += element("EncodingType", "url") }
        if let next = page.next {
            xml += element("NextContinuationToken", Base64.address(Array(next.utf8)))
        }
        return HttpAnswer(200, xml: xml + page.entries.joined() + "</ListBucketResult>")
    }

    /// Returns the XML elements of the page, and the key after which the next page begins.
    private func page(under path: String, in store: any ObjectStore) throws(ObjectStoreError)
        -> (entries: [String], next: String?)
    {
        var objects: [String] = []
        var groups: [String] = []
        var last: String? = start
        while limit > 0, case let found = try store.list(path, after: last), !found.isEmpty {
            for object in found where last?.utf8.lexicographicallyPrecedes(object.key.utf8) ?? true
            {
                // Objects are listed before prefixes, because some clients need XML elements of one name to be
                // adjacent.
                guard objects.count + groups.count < limit else { return (objects + groups, last) }
                if let group = group(of: object.key) {
                    groups.append(
                        "<CommonPrefixes>\(element("Prefix", spelled(group)))</CommonPrefixes>")
                    // Names are those of topics and files, in ASCII: so no key of the group sorts after this one.
                    last = group + "\u{10ffff}"
                } else {
                    objects.append(entry(of: object))
                    last = object.key
                }
            }
        }
        return (objects + groups, nil)
    }

    /// The key up to the first delimiter after the prefix; nil if it has none.
    private func group(of key: String) -> String? {
        let rest = Array(key.utf8.dropFirst(prefix.utf8.count))
        guard let delimiter = query["delimiter"], !delimiter.isEmpty,
            let place = rest.firstRange(of: Array(delimiter.utf8))
        else { return nil }
        return prefix + String(decoding: rest[..<place.upperBound], as: UTF8.self)
    }

    private func entry(of object: StoredObject) -> String {
        let parts: [String] = [
            element("Key", spelled(object.key)), element("LastModified", object.modified.iso8601),
            element("ETag", object.tag), element("Size", String(object.size)),
            element("StorageClass", "STANDARD"),
        ]
        return "<Contents>\(parts.joined())</Contents>"
    }

    private func spelled(_ key: String) -> String {
        query["encoding-type"] == "url" ? key.percentEncoded.replacing("%2F", with: "/") : key
    }
}
