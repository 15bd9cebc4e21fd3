import Configuration
import Testing

struct BrokerSettingsTests {
    @Test func `every key of Kafka is there, and each once`() {
        let names = BrokerSettings.all.map(\.name)
        #expect(Set(names).count == names.count)
        #expect(names.count > 341)
    }

    @Test(arguments: BrokerSettings.all)
    func `a default is a value that its row accepts`(setting: Setting) throws {
        if let fallback = setting.fallback { try setting.check(fallback) }
    }

    @Test(arguments: BrokerSettings.all + TopicSettings.all)
    func `every row has whole sentences that fit into a table`(setting: Setting) {
        #expect(setting.summary.hasSuffix("."))
        #expect(!setting.summary.contains("|"))
    }

    @Test func `a row says "No effect" if nothing reads the value, and only then`() throws {
        let read = try ReadSettings()
        let topics = TopicSettings.all.filter { read.contains($0.name) }
        var used = Set(topics.map(\.name) + topics.flatMap { $0.synonyms.map(\.name) })
        // The configuration itself uses it, to leave out these listeners.
        used.insert("controller.listener.names")
        // TopicPolicy puts these names together from their parts.
        for bound in ["partitions", "replicas", "retention.ms"] {
            used.formUnion(["strom.topic.min.\(bound)", "strom.topic.max.\(bound)"])
        }
        for row in BrokerSettings.all + TopicSettings.all
        where !row.summary.hasPrefix("Not supported") {
            let hasEffect = used.contains(row.name) || read.contains(row.name)
            #expect(hasEffect != row.summary.hasPrefix("No effect"), "\(row.name)")
        }
    }

    @Test(arguments: BrokerSettings.quickstart.keys)
    func `what the quickstart file says are settings`(name: String) {
        #expect(BrokerSettings.row(name) != nil)
    }

    @Test(arguments: [
        ("listener.name.plain.ssl.keystore.location", "ssl.keystore.location"),
        ("listener.name.plain.scram-sha-256.sasl.jaas.config", "sasl.jaas.config"),
    ])
    func `a key of one listener has the row of the key`(name: String, row: String) {
        #expect(BrokerSettings.row(name)?.name == row)
    }
}
