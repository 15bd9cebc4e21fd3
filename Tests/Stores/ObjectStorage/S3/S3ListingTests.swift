import Syscalls
import Testing

@testable import HttpFixtures
@testable import ObjectStorage

@Suite struct S3ListingTests {
    private static func page(_ contents: String, next: String?) -> ScriptedBucket.Behavior {
        let token = next.map { "<NextContinuationToken>\($0)</NextContinuationToken>" } ?? ""
        return .refused(
            .text(200, "<R><IsTruncated>\(next != nil)</IsTruncated>\(token)\(contents)</R>"))
    }

    private static func entry(_ key: String, time: String = "2026-12-22T10:00:00Z") -> String {
        "<Contents><Key>p/\(key)</Key><LastModified>\(time)</LastModified><Size>1</Size></Contents>"
    }

    @Test func `empty pages do not end a list`() throws {
        let bucket = try ScriptedBucket { request, _ in
            switch request.query("continuation-token") ?? request.query("start-after") {
            case nil: Self.page("", next: "1+/=")
            case "1+/=": Self.page(Self.entry("a"), next: "2")
            case "p/a": Self.page("", next: "3")
            case "3": Self.page(Self.entry(".foreign"), next: "4")
            case "4": Self.page(Self.entry("b"), next: nil)
            default: Self.page("", next: nil)
            }
        }
        #expect(try bucket.store().listAll("").map(\.key) == ["a", "b"])
    }

    @Test(arguments: ["", "the same"])
    func `a list that does not get on is an error, not the end`(token: String) throws {
        let bucket = try ScriptedBucket { _, _ in Self.page("", next: token) }
        #expect(throws: ObjectStoreError.self) { try bucket.store().list("", after: nil) }
    }

    @Test(arguments: [["a", "b"], ["b", "a"]])
    func `keys out of order are sorted and reported`(keys: [String]) throws {
        let store = try ScriptedBucket { _, _ in
            Self.page(keys.map { Self.entry($0) }.joined(), next: nil)
        }.store()
        #expect(try store.listAll("").map(\.key) == ["a", "b"])
        #expect(store.traffic.hasUnsortedLists == (keys[0] == "b"))
    }

    @Test func `an entry that cannot be read is not left out`() throws {
        let bucket = try ScriptedBucket { _, _ in
            Self.page(Self.entry("a", time: "today"), next: nil)
        }
        #expect(throws: ObjectStoreError.self) { try bucket.store().list("", after: nil) }
    }

    @Test func `uploads are found on all pages, and only under the prefix`() throws {
        let bucket = try ScriptedBucket { request, _ in
            let uploads = ["p/own/a", "p/other"].map {
                "<Upload><Key>\($0)</Key><UploadId>1</UploadId><Initiated>2020-01-01T00:00:00Z</Initiated></Upload>"
            }
            let contents =
                request.query("key-marker") == "k"
                ? uploads.joined()
                : "<IsTruncated>true</IsTruncated><NextKeyMarker>k</NextKeyMarker>"
            return .refused(.text(200, "<Result>\(contents)</Result>"))
        }
        let listing = S3Listing(client: try bucket.store().client, prefix: "own/")
        #expect(try listing.uploads(before: .now()).map(\.key) == ["own/a"])
    }
}
