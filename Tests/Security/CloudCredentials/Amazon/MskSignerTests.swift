import Encoding
import Syscalls
import Telemetry
import Testing

@testable import CloudCredentials

/// No test has a role, so none asks a server.
@Suite struct MskSignerTests {
    private let keys = ["AWS_ACCESS_KEY_ID": "AKID", "AWS_SECRET_ACCESS_KEY": "se/cret+"]

    /// The ends of the URLs that aws-msk-iam-sasl-signer-python 1.0.2 makes at this time.
    @Test(arguments: [
        ("", "X-Amz-Signature=b6904e3ba5a89c6b0ea9d5e866aa9347368bf46b0002bab0eec23522a77b4033"),
        (
            "to/ken+=",
            "X-Amz-Security-Token=to%2Fken%2B%3D&X-Amz-Signature=4e703a48027674c4afe9c5603edc0f618e96079b5dd8ac925835686c6c1ddc3f"
        ),
    ])
    func `a token is the one of Amazon's signer`(session: String, end: String) throws {
        let signer = try MskSigner(
            brokers: "b-1.shop.a1.c2.kafka.eu-west-1.amazonaws.com:9098", options: [:],
            agent: "strom/1",
            environment: keys.merging(["AWS_SESSION_TOKEN": session, "AWS_REGION": "us-east-1"]) {
                $1
            })
        let url =
            "https://kafka.eu-west-1.amazonaws.com/?Action=kafka-cluster%3AConnect"
            + "&X-Amz-Algorithm=AWS4-HMAC-SHA256"
            + "&X-Amz-Credential=AKID%2F20261222%2Feu-west-1%2Fkafka-cluster%2Faws4_request"
            + "&X-Amz-Date=20261222T100000Z&X-Amz-Expires=900&X-Amz-SignedHeaders=host"
            + "&\(end)&User-Agent=strom%2F1"
        let time = try #require(Timestamp(iso8601: "2026-12-22T10:00:00Z"))
        #expect(try signer.token(at: time) == Base64.address(Array(url.utf8)))
    }

    @Test func `a missing region, profile or key is reported before any login`() {
        let region = ["AWS_REGION": "eu-west-1"]
        let cases: [([String: String], [String: String], String)] = [
            (keys, [:], "AWS_REGION"), (region, [:], "AWS_ACCESS_KEY_ID"),
            (keys.merging(region) { $1 }, ["awsProfileName": "work"], "no profile work"),
        ]
        for (environment, options, words) in cases {
            let error = #expect(throws: CloudError.self) {
                try MskSigner(
                    brokers: "localhost:9098", options: options, agent: "", environment: environment
                )
            }
            #expect(error?.reason.contains(words) == true)
        }
    }
}
