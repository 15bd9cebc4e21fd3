import Syscalls
import Telemetry
import Testing

@testable import HttpFixtures
@testable import ObjectStorage

@Suite struct S3StoreTests {
    /// Two parts and a bit.
    private let large =
        [UInt8](repeating: 1, count: 8 << 20) + [UInt8](repeating: 2, count: 8 << 20) + [3, 4, 5]

    @Test func `a bucket that forbids overwrites takes the same bytes again, and no others`() throws
    {
        let bucket = try ScriptedBucket { request, number in
            number > 0 && request.method == "PUT"
                ? .refused(.error(403, "RetentionPolicyNotMet")) : .served
        }
        let store = try bucket.store()
        for _ in 0..<2 { try store.putAndCheck("a", [1, 2]) }
        try store.put("a", [1, 2])
        #expect(throws: ObjectStoreError.self) { try store.putAndCheck("a", [1, 3]) }
        #expect(throws: ObjectStoreError.self) { try store.put("b", [1, 2]) }
    }

    @Test func `objects are stored, read in ranges, listed and deleted`() throws {
        let bucket = try ScriptedBucket()
        let store = try bucket.store()
        try store.put("a/b", [1, 2, 3])
        for key in ["a/c", "a/d", "b"] { try store.put(key, [UInt8]()) }
        #expect(bucket.objects["p/a/b"] == [1, 2, 3])
        #expect(try store.read("a/b", in: 1..<3) == [2, 3])
        #expect(try store.read("a/b", in: 0..<0).isEmpty)
        #expect(try store.list("a/", after: nil).map(\.key) == ["a/b", "a/c"])
        #expect(try store.list("a/", after: "a/c").map(\.key) == ["a/d"])
        #expect(throws: ObjectStoreError.damaged("a/b ends before byte 4")) {
            try store.read("a/b", in: 1..<4)
        }
        #expect(try store.size(of: "a/b") == 3)
        #expect(try store.size(of: "b") == 0)
        try store.delete(["a/b", "no"])
        #expect(throws: ObjectStoreError.notFound) { try store.size(of: "a/b") }
        #expect(throws: ObjectStoreError.notFound) { try store.read("a/b", in: 0..<1) }
        let traffic = store.traffic
        #expect(traffic.bytesUploaded == 3)
        #expect(traffic.requests == 14)
        #expect(traffic.errors == 0)
    }

    @Test func `objects of others are skipped in lists`() throws {
        let bucket = try ScriptedBucket { request, _ in
            guard request.method == "GET", request.query("start-after") == nil else {
                return .served
            }
            let foreign = "<Contents><Key>p/folder/</Key></Contents>"
            return .refused(.text(200, "<R><IsTruncated>true</IsTruncated>\(foreign)</R>"))
        }
        let store = try bucket.store()
        try store.put("x", [1])
        #expect(try store.list("", after: nil).map(\.key) == ["x"])
    }

    @Test func `a large object is uploaded in parts`() throws {
        let bucket = try ScriptedBucket()
        try bucket.store().put("large", large)
        #expect(bucket.objects["p/large"] == large)
        #expect(bucket.server.requests.map(\.body.count).max() == 8 << 20)
        #expect(bucket.openUploads == 0)
    }

    @Test func `lost answers are made up for`() throws {
        // Of each kind of request the first one is carried out, but its answer is lost.
        let seen = Lock<Set<String>>([])
        let bucket = try ScriptedBucket { request, _ in
            let kind =
                "\(request.method) \(request.query("partNumber") ?? "") \(request.query("uploads") ?? "-")"
            return seen.withLock { $0.insert(kind).inserted } ? .lost : .served
        }
        let store = try bucket.store()
        try store.put("large", large)
        #expect(bucket.objects["p/large"] == large)
        #expect(try store.read("large", in: 16_777_215..<16_777_218) == [2, 3, 4])
        try store.delete(["large"])
        #expect(bucket.objects.isEmpty)
    }

    @Test func `what killed writers left is deleted when it is old`() throws {
        let bucket = try ScriptedBucket()
        let store = try bucket.store()
        _ = try store.client.send(
            S3Client.Request(method: "POST", key: "a/b", query: [(name: "uploads", value: "")]))
        let begun = try #require(Timestamp(iso8601: "2026-12-22T10:00:00Z"))
        try store.deleteUploads(under: "", before: begun)
        #expect(bucket.openUploads == 1)
        try store.deleteUploads(under: "a/", before: Timestamp(rawValue: begun.rawValue + 1))
        #expect(bucket.openUploads == 0)
    }

    @Test func `an upload that fails gives up its parts`() throws {
        let bucket = try ScriptedBucket { request, _ in
            request.query("partNumber") == "2" ? .refused(.error(403, "AccessDenied")) : .served
        }
        #expect(throws: ObjectStoreError.refused("the server answers 403 AccessDenied: m")) {
            try bucket.store().put("large", large)
        }
        #expect(bucket.openUploads == 0)
        #expect(bucket.objects.isEmpty)
    }

    @Test func `a refusal does not keep the other objects from being deleted`() throws {
        let bucket = try ScriptedBucket { request, _ in
            request.method == "DELETE" && request.path.hasSuffix("/a")
                ? .refused(.error(403, "AccessDenied")) : .served
        }
        let store = try bucket.store()
        for key in ["a", "b"] { try store.put(key, [1]) }
        #expect(throws: ObjectStoreError.self) { try store.delete(["a", "b"]) }
        #expect(Array(bucket.objects.keys) == ["p/a"])
    }

    @Test func `an upload that the server only pretends to store fails`() throws {
        let bucket = try ScriptedBucket { request, _ in
            request.method == "PUT" ? .refused(.text(200, "")) : .served
        }
        #expect(throws: ObjectStoreError.unavailable("the server answers 200, but does not have a"))
        {
            try bucket.store().put("a", [1])
        }
    }

    @Test func `only the MD5 of an upload saves the question for its size`() throws {
        let bucket = try ScriptedBucket { request, _ in
            request.method == "PUT"
                ? .refused(.text(200, "", "ETag: \"900150983cd24fb0d6963f7d28e17f72\"")) : .served
        }
        let store: any ObjectStore = try bucket.store()
        try store.putAndCheck("a", Array("abc".utf8))
        #expect(throws: ObjectStoreError.self) { try store.putAndCheck("b", Array("abcd".utf8)) }
        #expect(bucket.server.requests.map(\.method) == ["PUT", "PUT", "HEAD"])
    }
}
