import Syscalls
import Telemetry
import Testing

@testable import CloudCredentials

@Suite struct SignatureTests {
    /// The examples of Amazon's documentation ("Authenticating Requests: Using the Authorization Header").
    @Test(arguments: [
        (
            [(name: "lifecycle", value: "")],
            "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543"
        ),
        (
            [(name: "prefix", value: "J"), (name: "max-keys", value: "2")],
            "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"
        ),
    ])
    func `requests are signed as Amazon does`(
        query: [(name: String, value: String)], signature: String
    ) throws {
        let credentials = Credentials(
            accessKey: "AKIAIOSFODNN7EXAMPLE", secretKey: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"
        )
        let time = try #require(Timestamp(iso8601: "2013-05-24T00:00:00Z"))
        let headers = Signature(credentials: credentials, region: "us-east-1", service: "s3")
            .headers(
                "GET", host: "examplebucket.s3.amazonaws.com", path: "/", query: query,
                payload: "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
                at: time)
        #expect(
            headers.map(\.name) == ["host", "x-amz-content-sha256", "x-amz-date", "authorization"])
        #expect(
            headers.last?.value
                == "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request, "
                + "SignedHeaders=host;x-amz-content-sha256;x-amz-date, Signature=\(signature)")
    }

    @Test func `a session token is part of the signature`() {
        let credentials = Credentials(accessKey: "a", secretKey: "b", token: "t")
        let headers = Signature(credentials: credentials, region: "r", service: "s3").headers(
            "GET", host: "h", path: "/", query: [], payload: "", at: Timestamp(rawValue: 0))
        #expect(headers.contains { $0 == (name: "x-amz-security-token", value: "t") })
        #expect(headers.last?.value.contains("x-amz-date;x-amz-security-token,") == true)
    }

    @Test func `paths and queries are encoded`() {
        #expect(encodedPath("a//b c+d=é~/") == "a//b%20c%2Bd%3D%C3%A9~/")
        #expect([(name: "p", value: "a/b")].encoded == "p=a%2Fb")
    }
}
