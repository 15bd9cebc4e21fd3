import Configuration
import Encoding
import HttpClient
import Syscalls
import Telemetry
import Testing

@testable import CloudCredentials
@testable import HttpFixtures

/// All servers are scripted ones on this machine: no test asks a real service for keys.
@Suite struct CredentialCacheTests {
    private let start = Timestamp.now()

    private func answer(_ key: String, minutes: Int64) -> ScriptedServer.Reply {
        let expiry = Timestamp(rawValue: start.rawValue + minutes * 60_000).iso8601
        return .text(
            200,
            "<R><AccessKeyId>\(key)</AccessKeyId><SecretAccessKey>s</SecretAccessKey>"
                + "<SessionToken>t</SessionToken><Expiration>\(expiry)</Expiration></R>")
    }

    private func after(minutes: Int64) -> Timestamp {
        Timestamp(rawValue: start.rawValue + minutes * 60_000)
    }

    private func source(_ environment: [String: String], profile: String? = nil) throws
        -> CredentialSource
    {
        try #require(try find(environment, profile: profile))
    }

    private func find(_ environment: [String: String], profile: String? = nil) throws
        -> CredentialSource?
    {
        try AwsChain(environment, http: HttpClient(), region: "us-east-1").find(profile: profile)
    }

    @Test func `keys of a web identity are renewed before they expire`() throws {
        let count = Lock(0)
        let server = try ScriptedServer { request in
            let number = count.withLock { count in
                count += 1
                return count
            }
            let body = String(decoding: request.body, as: UTF8.self)
            guard body.contains("Action=AssumeRoleWithWebIdentity"),
                body.contains("WebIdentityToken=tok%2Fen"),
                body.contains("RoleArn=arn%3Aaws"), number != 2
            else { return .error(503, "ServiceUnavailable") }
            return answer("key\(number)", minutes: Int64(number) * 60)
        }
        let path = "/tmp/strom-token-\(RandomBytes.integer())"
        defer { try? FileSystem.remove(path) }
        try FileSystem.replace(path, with: Array("tok/en\n".utf8))
        let cache = CredentialCache(
            try source([
                "AWS_WEB_IDENTITY_TOKEN_FILE": path, "AWS_ROLE_ARN": "arn:aws",
                "AWS_ENDPOINT_URL_STS": server.url,
            ]))
        #expect(try cache.current(at: start).accessKey == "key1")
        #expect(try cache.current(at: after(minutes: 50)).accessKey == "key1")
        // The service is away for a moment: the old keys are still valid, and it is not asked all the time.
        #expect(try cache.current(at: after(minutes: 56)).accessKey == "key1")
        #expect(try cache.current(at: after(minutes: 56)).accessKey == "key1")
        #expect(server.requests.count == 2)
        #expect(try cache.current(at: after(minutes: 57)).accessKey == "key3")
        cache.forget()
        #expect(try cache.current(at: after(minutes: 57)).accessKey == "key4")
    }

    @Test func `expired keys are used while their service is down, but not once it refuses`() throws
    {
        let next = Lock(answer("old", minutes: 60))
        let server = try ScriptedServer { _ in next.withLock { $0 } }
        let service = SecurityTokenService(
            http: try HttpClient(), endpoint: try #require(ResourceAddress(server.url)),
            region: "r", role: "arn:aws", session: "s")
        let cache = CredentialCache(
            .role(service, .given(Credentials(accessKey: "a", secretKey: "b"))))
        #expect(try cache.current(at: start).accessKey == "old")
        next.withLock { $0 = .error(503, "ServiceUnavailable") }
        for minutes: Int64 in [600, 600, 601] {
            #expect(try cache.current(at: after(minutes: minutes)).accessKey == "old")
        }
        #expect(server.requests.count == 3)
        cache.doubt()
        #expect(try cache.current(at: after(minutes: 601)).accessKey == "old")
        #expect(server.requests.count == 4)
        next.withLock { $0 = .error(403, "AccessDenied") }
        for _ in 0..<2 {
            #expect(throws: CloudError.self) { try cache.current(at: after(minutes: 602)) }
        }
    }

    @Test func `a profile takes a role with the keys of another`() throws {
        let server = try ScriptedServer { request in
            let isSigned = request.headers["authorization"]?.contains("Credential=base/") ?? false
            return isSigned ? answer("role", minutes: 60) : .error(403, "AccessDenied")
        }
        let path = "/tmp/strom-config-\(RandomBytes.integer())"
        defer { try? FileSystem.remove(path) }
        let text = """
            [profile work]
            role_arn = arn:aws
            source_profile = base
            [profile base]
            aws_access_key_id = base
            aws_secret_access_key = secret
            """
        try FileSystem.replace(path, with: Array(text.utf8))
        let environment = ["AWS_CONFIG_FILE": path, "AWS_ENDPOINT_URL_STS": server.url]
        let keys = try source(environment, profile: "work").fetch(at: start)
        #expect(keys.accessKey == "role")
        #expect(keys.token == "t")
    }

    @Test func `the machine's role is asked for only at an address that is given`() throws {
        let server = try ScriptedServer { request in
            if request.method == "PUT" { return .text(200, "session") }
            guard request.headers["x-aws-ec2-metadata-token"] == "session" else {
                return .text(401, "")
            }
            guard request.path.hasSuffix("/machine") else { return .text(200, "machine\n") }
            return .text(
                200,
                #"{"Code" : "Success", "AccessKeyId" : "m", "SecretAccessKey" : "a\/b", "Token" : "t","Expiration" : "2026-12-22T18:00:00Z"}"#
            )
        }
        var environment = [AwsChain.metadataVariable: server.url + "/"]
        let keys = try source(environment).fetch(at: start)
        #expect(keys.accessKey == "m")
        #expect(keys.secretKey == "a/b")
        #expect(keys.token == "t")
        #expect(keys.expiry == Timestamp(iso8601: "2026-12-22T18:00:00Z"))
        #expect(try find([:]) == nil)
        environment["AWS_EC2_METADATA_DISABLED"] = "true"
        #expect(try find(environment) == nil)
    }
}
