import Testing

@testable import HttpFixtures
@testable import ObjectStorage

@Suite struct S3StoreDeletingTests {
    /// The requests for deleting two keys twice, if DeleteObjects gets this answer.
    private func requests(_ status: Int, _ text: String) throws -> [ScriptedServer.Request] {
        let bucket = try ScriptedBucket { request, _ in
            request.method == "POST" ? .refused(.text(status, text)) : .served
        }
        let store: any ObjectStore = try bucket.store()
        for _ in 0..<2 { try store.deleteInAnyOrder(["a", "b&<"]) }
        return bucket.server.requests
    }

    @Test func `one request deletes many objects`() throws {
        let keys = "<Deleted><Key>p/b&amp;&lt;</Key></Deleted><Deleted><Key>p/a</Key></Deleted>"
        let sent = try requests(200, "<DeleteResult>\(keys)</DeleteResult>")
        #expect(sent.map(\.method) == ["POST", "POST"])
        #expect(String(decoding: sent[0].body, as: UTF8.self).contains("<Key>p/b&#38;&#60;</Key>"))
    }

    @Test(arguments: [
        (501, ""), (200, ""),
        (200, "<R><Deleted><Key>p/a</Key></Deleted><Error><Key>p/b&amp;&lt;</Key></Error></R>"),
    ])
    func `a server that does not confirm each key gets single requests`(status: Int, text: String)
        throws
    {
        #expect(
            try requests(status, text).map(\.method) == [
                "POST", "DELETE", "DELETE", "DELETE", "DELETE",
            ])
    }
}
