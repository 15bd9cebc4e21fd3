import Configuration
import KafkaClient
import Security
import Testing

@testable import Administration

struct WayBackFindingsTests {
    private func kinds(_ change: (inout WayBack) -> Void) -> [String] {
        var cluster = WayBack()
        change(&cluster)
        return cluster.findings.filter { $0.verdict != .note }.kinds
    }

    @Test func `a cluster with only Kafka's features loses nothing`() {
        let settings = Dictionary(
            uniqueKeysWithValues: TopicSettings.portable.map { ($0, "1") }
                .filter { !$0.0.hasPrefix("message.timestamp.") })
        #expect(kinds { $0.topics = [.init(name: "t", settings: settings)] } == [])
    }

    @Test(arguments: TopicSettings.all.map(\.name).filter { !Setting.isKafkas($0) } + ["strom.new"])
    func `each setting that Kafka lacks is reported, and is not exported`(name: String) {
        #expect(!kinds { $0.topics = [.init(name: "t", settings: [name: "1"])] }.isEmpty)
        #expect(!TopicSettings.portable.contains(name))
    }

    @Test func `what would make the copy wrong is a blocker`() {
        #expect(kinds { $0.hidesTopics = true } == ["blocker rights"])
        #expect(kinds { $0.prepared = ["sink"] } == ["blocker transactions"])
        #expect(
            kinds { $0.topics = [.init(name: "t", servesMovedKeys: true)] } == ["blocker rescaling"]
        )
    }

    @Test func `an ACL that Kafka ignores is a blocker if it denies`() {
        let topic = ResourcePattern(.topic, "t")
        #expect(kinds { $0.acls = [Acl(topic, principal: "User:a", .read, .deny)] } == [])
        #expect(kinds { $0.acls = [Acl(topic, principal: "Group:a", .read)] } == ["warning acls"])
        #expect(
            kinds { $0.acls = [Acl(topic, principal: "User:a", host: "10.0.0.0/8", .read, .deny)] }
                == ["blocker acls"])
    }
}
