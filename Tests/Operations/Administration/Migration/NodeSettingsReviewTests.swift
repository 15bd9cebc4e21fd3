import Testing

@testable import Administration

struct NodeSettingsReviewTests {
    private func kinds(_ settings: [String: String?]) -> [String] {
        var found = MigrationFindings()
        NodeSettingsReview(node: "node 1", settings: settings).check(&found)
        return found.all.kinds
    }

    @Test(arguments: [
        "authorizer.class.name", "principal.builder.class", "ssl.engine.factory.class",
        "listener.name.out.plain.sasl.server.callback.handler.class",
        "sasl.oauthbearer.jwt.validator.class", "create.topic.policy.class.name",
        "client.quota.callback.class", "security.providers",
    ])
    func `a class that protects the cluster is a blocker`(name: String) {
        #expect(kinds([name: "com.example.Own"]) == ["blocker plug-ins"])
    }

    @Test(arguments: [
        "metric.reporters", "replica.selector.class", "group.consumer.assignors",
        "sasl.login.class",
    ])
    func `other classes are lost`(name: String) {
        #expect(kinds([name: "com.example.Own"]) == ["warning plug-ins"])
    }

    @Test(arguments: [
        ("ssl.keystore.type", "JCEKS"), ("metadata.log.dir", "/m"),
        ("num.partitions", "0"),
        ("group.consumer.assignors", "org.apache.kafka.coordinator.group.assignor.RangeAssignor"),
    ])
    func `some values must be changed for Strom`(name: String, value: String) {
        #expect(kinds([name: value]) == ["warning settings"])
    }

    @Test func `all conflicts of a node are shown, also several of one listener`() {
        let settings: [String: String?] = [
            "listeners": "SASL_PLAINTEXT://a:9092", "sasl.enabled.mechanisms": "PLAIN,OAUTHBEARER",
            "sasl.oauthbearer.jwks.endpoint.url": "https://a/keys",
            "group.coordinator.rebalance.protocols": "consumer",
            "group.min.session.timeout.ms": "2000000",
            "listener.name.sasl_plaintext.ssl.client.auth": "required",
        ]
        // Passwords without TLS, no issuer, no classic groups, the sessions, and certificates without TLS.
        #expect(kinds(settings) == Array(repeating: "warning settings", count: 5))
    }

    @Test(arguments: ["PLAIN", "SCRAM-SHA-512", "GSSAPI", "OAUTHBEARER"])
    func `hidden secrets are no finding, but what a start refuses is`(mechanism: String) {
        var settings: [String: String?] = [
            "listeners": "SASL_SSL://a:9092", "sasl.enabled.mechanisms": mechanism,
            "ssl.keystore.key": nil,
            "ssl.keystore.certificate.chain": nil, "super.users": nil,
            "sasl.oauthbearer.jwks.endpoint.url": "https://a/keys",
            "sasl.oauthbearer.expected.issuer": "a",
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        ]
        #expect(kinds(settings) == [])
        settings["listeners"] = "SASL_PLAINTEXT://a:9092"
        #expect(kinds(settings) == (mechanism == "PLAIN" ? ["warning settings"] : []))
    }
}
