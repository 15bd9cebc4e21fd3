import HttpClient
import Syscalls
import Testing

@testable import HttpFixtures
@testable import ObjectStorage

@Suite struct S3ExpectationTests {
    private static let preamble = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n   "
    /// What servers and proxies send behind the status 200 when they fail.
    private static let failures = [
        "", preamble, preamble + "<Error><Code>InternalError</Code></Error>",
        "<ListBucketResult><IsTruncated>false</IsTruncated><ETag>1</ETag><UploadId>1</UploadId><Cont",
        "<html><body>Please wait</body></html>",
    ]

    @Test(arguments: failures)
    func `a reply without what was asked for is asked for again`(body: String) {
        let reply = HttpReply(
            status: 200, head: "Content-Length: 0\r\n", body: Array(body.utf8))
        let expectations: [S3Expectation] = [
            .tag, .size, .document("ETag"), .document("UploadId"), .document("IsTruncated"),
            .document(nil), .bytes(0..<500), .bytes(7..<8),
        ]
        for expected in expectations {
            let outcome = S3Outcome(reply, expecting: expected, signedAt: .now(), region: "r")
            guard case .retry = outcome else {
                Issue.record("\(expected): \(outcome)")
                continue
            }
        }
    }

    @Test func `a document may have a byte order mark, a preamble and attributes`() {
        let text = "\u{FEFF}\(Self.preamble)<Result xmlns=\"x\">\n<ETag>1</ETag></Result>\r\n"
        let reply = HttpReply(status: 200, head: "", body: Array(text.utf8))
        #expect(S3Expectation.document("ETag").isWhole(reply))
    }

    @Test func `bytes from another place are not taken`() {
        let reply = HttpReply(status: 206, head: "Content-Range: bytes 0-1/9\r\n", body: [1, 2])
        #expect(S3Expectation.bytes(0..<2).isWhole(reply))
        #expect(!S3Expectation.bytes(2..<4).isWhole(reply))
    }

    @Test func `an empty answer to any request loses nothing`() throws {
        // The first request of each kind is not carried out.
        let seen = Lock<Set<String>>([])
        let bucket = try ScriptedBucket { request, _ in
            let names = ["partNumber", "uploads", "list-type"].filter { request.query($0) != nil }
            let isFirst = seen.withLock { $0.insert("\(request.method) \(names)").inserted }
            return isFirst ? .refused(.text(200, "")) : .served
        }
        let store = try bucket.store()
        let large = [UInt8](repeating: 7, count: (8 << 20) + 1)
        try store.put("large", large)
        #expect(bucket.objects["p/large"] == large)
        #expect(try store.size(of: "large") == large.count)
        #expect(try store.read("large", in: 0..<2) == [7, 7])
        #expect(try store.list("", after: nil).map(\.key) == ["large"])
    }
}
