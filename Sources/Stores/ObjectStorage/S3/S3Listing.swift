import CloudCredentials
import HttpClient
import Syscalls
import Telemetry

/// Lists what a bucket has under a prefix.
///
/// Only `IsTruncated` says whether a list goes on: a page among many deleted objects can be empty.
struct S3Listing {
    let client: S3Client
    /// The prefix to list, relative to the store's own prefix.
    let prefix: String

    private typealias Query = [(name: String, value: String)]

    /// The maximum number of uploads in one listing, which bounds memory; the rest wait for the next.
    private static let maxUploads = 10_000
    private static let stuck = ObjectStoreError.unavailable(
        "the server says that a list goes on, but not where")

    /// Returns the objects of the first page that has any; none only at the end of the list.
    func objects(after key: String?) throws(ObjectStoreError) -> (
        objects: [StoredObject], goesOn: Bool
    ) {
        var place = key.map { (name: "start-after", value: client.bucket.prefix + $0) }
        while true {
            let query = [(name: "list-type", value: "2"), (name: "max-keys", value: "1000")]
            let page = try page(query + (place.map { [$0] } ?? []), with: "IsTruncated")
            var objects: [StoredObject] = []
            var last = String?.none
            for entry in page.elements("Contents") {
                last = entry["Key"]
                // Somebody else's objects are left out.
                guard let own = ownKey(entry), ObjectKey.isValid(own),
                    (key ?? "").utf8.lexicographicallyPrecedes(own.utf8)
                else { continue }
                guard let size = entry["Size"].flatMap({ Int($0) }),
                    let modified = entry["LastModified"].flatMap(Timestamp.init(iso8601:))
                else { throw .refused("the server lists \(own) without a size or a time") }
                objects.append(StoredObject(key: own, size: size, modified: modified))
            }
            if zip(objects, objects.dropFirst()).contains(where: { Self.precedes($1, $0) }) {
                client.noteUnsortedList()
                // The next page is asked for by the last key of this one, so only the last page can be sorted.
                if !Self.goesOn(page) { objects.sort(by: Self.precedes) }
            }
            guard objects.isEmpty, Self.goesOn(page) else { return (objects, Self.goesOn(page)) }
            let token = page["NextContinuationToken"] ?? ""
            let next =
                token.isEmpty
                ? last.map { (name: "start-after", value: $0) }
                : (name: "continuation-token", value: token)
            guard let next, next.name != place?.name || next.value != place?.value else {
                throw Self.stuck
            }
            place = next
        }
    }

    /// Returns the uploads in parts that began before this time and have not ended.
    func uploads(before time: Timestamp) throws(ObjectStoreError) -> [(key: String, id: String)] {
        var uploads: [(key: String, id: String)] = []
        var place: Query = []
        while true {
            let page = try page([(name: "uploads", value: "")] + place, with: nil)
            for entry in page.elements("Upload") {
                guard let key = ownKey(entry), let id = entry["UploadId"],
                    let begun = entry["Initiated"].flatMap(Timestamp.init(iso8601:)), begun < time
                else { continue }
                uploads.append((key, id))
            }
            guard Self.goesOn(page), uploads.count < Self.maxUploads else { return uploads }
            let next = [
                (name: "key-marker", value: page["NextKeyMarker"] ?? ""),
                (name: "upload-id-marker", value: page["NextUploadIdMarker"] ?? ""),
            ]
            // The remaining uploads are listed once these are deleted.
            guard next.encoded != place.encoded, !next[0].value.isEmpty else { return uploads }
            place = next
        }
    }

    private func page(_ query: Query, with element: String?) throws(ObjectStoreError) -> XmlText {
        // There is room for a thousand objects with the longest keys.
        let request = S3Client.Request(
            method: "GET", query: query + [(name: "prefix", value: client.bucket.prefix + prefix)],
            room: 8 << 20, expected: .document(element))
        return XmlText(try client.send(request).body)
    }

    private static func precedes(_ one: StoredObject, _ other: StoredObject) -> Bool {
        one.key.utf8.lexicographicallyPrecedes(other.key.utf8)
    }

    private static func goesOn(_ page: XmlText) -> Bool {
        page["IsTruncated"]?.lowercased() == "true"
    }

    /// Returns an entry's key without the store's prefix; nil if the key lies outside the requested prefix.
    private func ownKey(_ entry: XmlText) -> String? {
        guard let key = entry["Key"]?.utf8, key.starts(with: (client.bucket.prefix + prefix).utf8)
        else { return nil }
        return String(decoding: key.dropFirst(client.bucket.prefix.utf8.count), as: UTF8.self)
    }
}
