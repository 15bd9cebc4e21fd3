import Configuration
import Testing

@Suite struct TierConfigurationTests {
    private func read(_ values: [String: String]) throws -> TierConfiguration? {
        try BrokerConfiguration(BrokerLayers(given: values)).tier
    }

    @Test func `there is no tier unless a setting names it`() throws {
        #expect(try read(["strom.tier.region": "eu-west-1"]) == nil)
        #expect(try read(["strom.tier": ""]) == nil)
    }

    @Test(arguments: [
        ("s3://bucket", TierConfiguration.StoreLocation.bucket("bucket", prefix: "")),
        ("s3://bucket/", .bucket("bucket", prefix: "")),
        ("s3://my.bucket/a//b c/", .bucket("my.bucket", prefix: "a/b c")),
        ("gs://bucket/a/", .googleBucket("bucket", prefix: "a")),
        ("file:///srv/tier", .folder("/srv/tier")),
    ])
    func `a URL names the place`(url: String, location: TierConfiguration.StoreLocation) throws {
        #expect(try read(["strom.tier": url])?.location == location)
    }

    @Test(arguments: [
        ("strom.tier", "s3://"), ("strom.tier", "s3://b/x"), ("strom.tier", "s3://a b/x"),
        ("strom.tier", "file://srv/tier"), ("strom.tier", "file:///"), ("strom.tier", "/srv/tier"),
        ("strom.tier", "https://bucket.s3.amazonaws.com"),
        ("strom.tier.endpoint", "localhost:9000"),
        ("strom.tier.endpoint", "http://"), ("strom.tier.endpoint", "http://host/path"),
        ("strom.tier.endpoint", "http://user@host"), ("strom.tier.metadata.endpoint", "ftp://host"),
        ("strom.tier.path.style", "yes"), ("strom.tier.access.key", "only this"),
        ("strom.tier.secret.key", "only this"),
    ])
    func `a wrong value stops the start and is named`(name: String, value: String) throws {
        let error = #expect(throws: SettingError.self) {
            try read(["strom.tier": "s3://bucket"].merging([name: value]) { $1 })
        }
        #expect(error?.names.contains(name) == true)
        #expect(error?.message.contains(name) == true)
        #expect(name != "strom.tier.secret.key" || error?.message.contains(value) == false)
    }

    @Test func `the settings of S3 are read`() throws {
        let tier = try read([
            "strom.tier": "s3://bucket", "strom.tier.endpoint": "HTTP://localhost:9000/",
            "strom.tier.path.style": "false", "strom.tier.access.key": "a",
            "strom.tier.secret.key": "b",
        ])
        #expect(tier?.endpoint == "http://localhost:9000")
        #expect(tier?.usesPath == false)
        #expect(tier?.accessKey == "a")
        #expect(tier?.secretKey == "b")
        #expect(tier?.region == nil)
    }

    @Test(arguments: [
        ["strom.tier": "file:///srv/tier", "strom.tier.kms.key": "k"],
        [
            "strom.tier": "s3://bucket", "strom.tier.encryption": "sse-s3",
            "strom.tier.kms.key": "k",
        ],
        ["strom.tier": "gs://bucket", "strom.tier.encryption": "sse-kms"],
        [
            "strom.tier": "gs://bucket", "strom.tier.encryption": "dsse-kms",
            "strom.tier.kms.key": "k",
        ],
        [
            "strom.tier": "gs://bucket", "strom.tier.kms.key": "k", "strom.tier.access.key": "a",
            "strom.tier.secret.key": "b",
        ],
    ])
    func `encryption that would have no effect stops the start`(values: [String: String]) {
        let error = #expect(throws: SettingError.self) { try read(values) }
        #expect(error?.names.contains("strom.tier.kms.key") == true)
    }

    @Test func `a broker with keys for S3 holds secrets`() throws {
        let layers = BrokerLayers(given: ["strom.tier": "s3://bucket"])
        #expect(try BrokerConfiguration(layers).mayHoldSecrets)
    }
}
