import CloudCredentials
import Configuration
import Syscalls
import Testing

@testable import ObjectStorage

@Suite struct ObjectStoresTests {
    private func open(
        _ environment: [String: String], _ change: (inout TierConfiguration) -> Void = { _ in }
    ) throws -> S3Store {
        var configuration = try TierConfiguration("s3://bkt/p")
        change(&configuration)
        let store = try ObjectStores.open(configuration, environment: environment)
        return try #require(store as? S3Store)
    }

    private let keys = ["AWS_ACCESS_KEY_ID": "a", "AWS_SECRET_ACCESS_KEY": "s"]

    @Test func `a folder is opened`() throws {
        let path = "/tmp/strom-stores-\(RandomBytes.integer())"
        defer { try? FileSystem.removeTree(path) }
        let store = try ObjectStores.open(TierConfiguration("file://\(path)"), environment: [:])
        try store.put("a", [1])
        #expect(try FileSystem.contents(of: "\(path)/a") == [1])
    }

    @Test func `what cannot be opened names its setting`() throws {
        let cases: [(String, [String: String], (inout TierConfiguration) -> Void)] = [
            ("strom.tier.access.key", [:], { _ in }),
            ("strom.tier.profile", keys, { $0.profile = "none" }),
            ("strom.tier.profile", ["AWS_PROFILE": "none"], { _ in }),
            ("strom.tier.ca.location", keys, { $0.authorities = "/nowhere" }),
            (
                "strom.tier.endpoint", keys.merging(["AWS_ENDPOINT_URL": "nonsense"]) { $1 },
                { _ in }
            ),
        ]
        for (name, environment, change) in cases {
            let error = #expect(throws: SettingError.self) { try open(environment, change) }
            #expect(error?.names == [name])
            #expect(error?.message.contains(name) == true)
        }
        #expect(throws: SettingError.self) {
            try ObjectStores.open(TierConfiguration("file:///proc/none"), environment: [:])
        }
    }

    @Test func `a setting's metadata service goes before the variables`() throws {
        let client = try open(keys) { $0.metadataEndpoint = "http://127.0.0.1:1" }.client
        guard case .instance = client.credentials.source else {
            Issue.record("the keys are those of \(client.credentials.source)")
            return
        }
    }

    @Test func `the bucket's address follows from settings and variables`() throws {
        func address(
            _ more: [String: String] = [:], _ change: (inout TierConfiguration) -> Void = { _ in }
        ) throws -> String {
            let client = try open(keys.merging(more) { $1 }, change).client
            let (scheme, host, path) = client.bucket.address(in: client.region)
            return "\(scheme)://\(host)\(path)"
        }
        #expect(try address() == "https://bkt.s3.us-east-1.amazonaws.com")
        #expect(
            try address(["AWS_REGION": "cn-north-1"])
                == "https://bkt.s3.cn-north-1.amazonaws.com.cn")
        #expect(
            try address(["AWS_REGION": "r"]) { $0.region = "s" } == "https://bkt.s3.s.amazonaws.com"
        )
        #expect(try address { $0.usesPath = true } == "https://s3.us-east-1.amazonaws.com/bkt")
        #expect(try address(["AWS_ENDPOINT_URL": "http://h:1"]) == "http://h:1/bkt")
        #expect(
            try address(["AWS_ENDPOINT_URL": ""]) { $0.endpoint = "http://h" } == "http://h/bkt")
    }
}
