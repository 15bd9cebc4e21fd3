import CloudCredentials
import HttpClient
import Syscalls
import Telemetry
import Testing

@testable import ObjectStorage

@Suite struct S3OutcomeTests {
    private func outcome(
        _ status: Int, _ code: String = "", _ head: String = ""
    ) throws -> S3Outcome {
        let error = code.isEmpty ? "" : "<Error><Code>\(code)</Code></Error>"
        let reply = HttpReply(
            status: status, head: head, body: status < 300 ? Array(error.utf8) : [],
            errorBody: error)
        let time = try #require(Timestamp(iso8601: "2026-12-22T11:54:38Z"))
        return S3Outcome(reply, expecting: .status, signedAt: time, region: "us-east-1")
    }

    @Test(arguments: [
        (500, ""), (503, "SlowDown"), (429, ""), (400, "RequestTimeout"), (400, "BadDigest"),
        (409, "OperationAborted"), (502, ""),
    ])
    func `errors that may pass are tried again`(status: Int, code: String) throws {
        let problem = "the server answers \(status)" + (code.isEmpty ? "" : " \(code)")
        #expect(try outcome(status, code) == .retry(problem, pause: nil))
        #expect(try outcome(status, code, "Retry-After: 7\r\n") == .retry(problem, pause: 7))
    }

    @Test func `errors that stay are told apart`() throws {
        #expect(try outcome(404, "NoSuchKey") == .failed(.notFound))
        #expect(try outcome(404) == .failed(.notFound))
        #expect(
            try outcome(404, "NoSuchBucket")
                == .failed(.refused("the server answers 404 NoSuchBucket")))
        #expect(
            try outcome(403, "AccessDenied")
                == .failed(.refused("the server answers 403 AccessDenied")))
        #expect(try outcome(501) == .failed(.refused("the server answers 501")))
        #expect(
            try outcome(416, "InvalidRange")
                == .failed(.damaged("the server answers 416 InvalidRange")))
    }

    @Test func `a region, a clock and old credentials can be corrected`() throws {
        #expect(
            try outcome(301, "PermanentRedirect", "x-amz-bucket-region: eu-west-1")
                == .wrongRegion("eu-west-1"))
        #expect(
            try outcome(301, "X", "x-amz-bucket-region: us-east-1")
                == .failed(.refused("the server answers 301 X")))
        #expect(
            try outcome(301, "X", "x-amz-bucket-region: evil.example/")
                == .failed(.refused("the server answers 301 X")))
        let date = "Date: Tue, 22 Dec 2026 12:54:38 GMT"
        #expect(
            try outcome(403, "RequestTimeTooSkewed", date)
                == .clockSkew(#require(Timestamp(iso8601: "2026-12-22T12:54:38Z"))))
        #expect(
            try outcome(400, "ExpiredToken")
                == .expiredCredentials("the server answers 400 ExpiredToken"))
    }

    @Test func `a request can fail with status 200`() throws {
        #expect(
            try outcome(200, "InternalError")
                == .retry("the server answers 200 InternalError", pause: nil))
        #expect(try outcome(200) == .done)
    }

    @Test func `a missing key for encryption is no missing object`() throws {
        #expect(
            try outcome(404, "kms:KeyNotFound")
                == .failed(.refused("the server answers 404 kms:KeyNotFound")))
    }
}
