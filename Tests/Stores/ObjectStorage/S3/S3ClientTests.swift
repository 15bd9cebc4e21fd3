import HttpClient
import Syscalls
import Telemetry
import Testing

@testable import HttpFixtures
@testable import ObjectStorage

@Suite struct S3ClientTests {
    @Test func `a busy server is asked again`() throws {
        let bucket = try ScriptedBucket { _, number in
            number < 2 ? .refused(.error(503, "SlowDown")) : .served
        }
        let store = try bucket.store()
        try store.put("a", [1])
        #expect(bucket.objects["p/a"] == [1])
        #expect(store.traffic.errors == 2)
    }

    @Test func `refusals count as errors`() throws {
        let bucket = try ScriptedBucket { _, _ in .refused(.error(403, "AccessDenied")) }
        let store = try bucket.store()
        #expect(throws: ObjectStoreError.self) { try store.read("a", in: 0..<1) }
        #expect(store.traffic.errors == 1)
        #expect(bucket.server.requests.count == 1)
    }

    @Test func `a bucket that asks for the MD5 of uploads gets it from then on`() throws {
        let bucket = try ScriptedBucket { request, _ in
            request.headers["content-md5"] == "kAFQmDzST7DWlj99KOF/cg=="
                ? .served : .refused(.error(400, "MissingContentMD5"))
        }
        let store = try bucket.store()
        for key in ["a", "b"] { try store.put(key, Array("abc".utf8)) }
        #expect(bucket.server.requests.count == 3)
    }

    @Test func `a refused question for the size names its reason`() throws {
        let bucket = try ScriptedBucket { request, _ in
            .refused(request.method == "HEAD" ? .text(403, "") : .error(403, "AccessDenied"))
        }
        #expect(throws: ObjectStoreError.refused("the server answers 403 AccessDenied: m")) {
            try bucket.store().size(of: "a")
        }
        #expect(bucket.server.requests.count == 2)
    }

    @Test func `a server that stays away makes the store unavailable`() throws {
        let bucket = try ScriptedBucket()
        let store = try bucket.store()
        bucket.server.stop()
        #expect {
            try store.put("a", [1])
        } throws: { error in
            guard case ObjectStoreError.unavailable = error else { return false }
            return true
        }
    }

    @Test func `an answer that breaks off is asked for again`() throws {
        let bucket = try ScriptedBucket { _, number in
            number == 1
                ? .refused(ScriptedServer.Reply(status: 206, body: [1, 2, 3], cut: 1)) : .served
        }
        let store = try bucket.store()
        try store.put("a", [1, 2, 3])
        #expect(try store.read("a", in: 0..<3) == [1, 2, 3])
    }

    @Test func `a server that stalls does not hold a call`() throws {
        let bucket = try ScriptedBucket { _, number in
            var reply = ScriptedServer.Reply()
            reply.pause = 60_000
            return number == 0 ? .refused(reply) : .served
        }
        var timeouts = HttpTimeouts()
        timeouts.stallSeconds = 1
        let begun = Instant.now()
        try bucket.store(timeouts: timeouts).put("a", [1])
        #expect(Instant.now().milliseconds(since: begun) < 20_000)
    }

    @Test func `the end of an upload is awaited while blanks arrive, and not in silence`() throws {
        let ends = Lock(0)
        let bucket = try ScriptedBucket { request, _ in
            guard request.method == "POST", request.query("uploadId") != nil else { return .served }
            var reply = ScriptedServer.Reply.text(200, "<R><ETag>1</ETag></R>")
            ends.withLock { count in
                count += 1
                if count == 1 { reply.pause = 60_000 } else { reply.blanks = 8 }
            }
            return .refused(reply)
        }
        var timeouts = HttpTimeouts()
        timeouts.stallSeconds = 1
        try bucket.store(timeouts: timeouts)
            .put("a", [UInt8](repeating: 1, count: MultipartUpload.minPartBytes + 1))
        #expect(ends.withLock { $0 } == 2)
    }

    @Test func `the region and the clock of the server are learned once`() throws {
        let ahead = Timestamp(rawValue: Timestamp.now().rawValue + 7_200_000)
        let bucket = try ScriptedBucket { request, _ in
            guard request.headers["authorization"]?.contains("/eu-west-1/s3/") == true else {
                return .refused(
                    .text(
                        400,
                        "<Error><Code>AuthorizationHeaderMalformed</Code><Region>eu-west-1</Region></Error>"
                    ))
            }
            let hour = ahead.iso8601.dropFirst(11).prefix(2)
            guard request.headers["x-amz-date"]?.dropFirst(9).prefix(2) == hour else {
                return .refused(
                    .error(403, "RequestTimeTooSkewed", "Date: \(Self.httpDate(ahead))"))
            }
            return .served
        }
        let store = try bucket.store()
        try store.put("a", [1])
        try store.put("b", [1])
        #expect(bucket.server.requests.count == 4)
    }

    @Test func `what is signed is the hash of the body`() throws {
        let bucket = try ScriptedBucket()
        try bucket.store().put("a", Array("abc".utf8))
        #expect(
            bucket.server.requests[0].headers["x-amz-content-sha256"]
                == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad")
    }

    @Test(arguments: [
        ("https://host:443", "host"), ("http://host:80", "host"), ("http://host:443", "host:443"),
        ("http://host:09000", "host:9000"), ("http://[::1]:9000", "[::1]:9000"),
    ])
    func `the host is signed in its usual spelling`(endpoint: String, host: String) {
        #expect(S3Bucket(name: "bkt", prefix: "", endpoint: endpoint).address(in: "r").host == host)
    }

    private static func httpDate(_ time: Timestamp) -> String {
        let months = [
            "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
        ]
        let text = time.iso8601
        let month = months[(Int(text.dropFirst(5).prefix(2)) ?? 1) - 1]
        return
            "Tue, \(text.dropFirst(8).prefix(2)) \(month) \(text.prefix(4)) \(text.dropFirst(11).prefix(8)) GMT"
    }
}
