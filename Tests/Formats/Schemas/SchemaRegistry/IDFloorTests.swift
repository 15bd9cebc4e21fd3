import SchemaRegistry
import Testing

@Suite struct IDFloorTests {
    private func register(
        _ type: String, under subject: String, in topic: inout RegistryTopic, as id: Int
    ) {
        topic.expect([
            ("POST /subjects/\(subject)/versions", RegistryTopic.schema(type), #"{"id":\#(id),"#)
        ])
    }

    @Test func `after a loss all contexts skip ids, once (SR1)`() {
        var topic = RegistryTopic()
        register("int", under: "a", in: &topic, as: 1)
        topic.registry.note(losses: 1)
        register("int", under: "b", in: &topic, as: 1)
        register("long", under: "c", in: &topic, as: 1_000_002)
        topic.compact()
        topic.registry.note(losses: 1)
        register("float", under: "d", in: &topic, as: 1_000_003)
        register("float", under: ":.new:a", in: &topic, as: 1_000_002)
    }

    @Test(
        arguments: [
            (2, 0, 2_000_008), (3, 2, 1_000_008), (0, 2, 1_000_008), (2, 2, 8),
            (5000, 0, 1_073_741_828),
        ] as [(Int32, Int, Int)])
    func `each loss that the topic does not know of is a step, and ids remain (SR1)`(
        losses: Int32, recorded: Int, id: Int
    ) {
        var topic = RegistryTopic()
        topic.write(
            #"{"keytype":"NOOP","subject":":.__GLOBAL:","magic":0}"#,
            #"{"maxId":7,"losses":\#(recorded)}"#)
        topic.registry.note(losses: losses)
        register("int", under: "a", in: &topic, as: id)
    }

    @Test(arguments: [(64_000, 2_479_170), (64_001, 7_663_615)] as [(Int64, Int)])
    func `restores of one backup at different times skip to different ids`(time: Int64, id: Int) {
        var topic = RegistryTopic()
        register("int", under: "a", in: &topic, as: 1)
        topic.registry.note(losses: 1, atMs: time)
        register("long", under: "c", in: &topic, as: id)
    }
}
