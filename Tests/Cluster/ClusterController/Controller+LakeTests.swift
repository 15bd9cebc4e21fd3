import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct ControllerLakeTests {
    private let world: MemberWorld
    private let first = Uuid(high: 7, low: 0xab)
    private let second = Uuid(high: 7, low: 0xcd)

    init() throws {
        world = try MemberWorld()
        try world.create("t", on: [[1], [1]])
    }

    private func setLake(_ value: String, of topic: String = "t") throws -> String? {
        let change = ResourceChange(.topic(topic), [ConfigChange("strom.lake", .set, value)])
        return try world.controller.incrementalAlterConfigs([change], now: world.now)
            .value[0].error?.message
    }

    private func compact() throws {
        let change = ResourceChange(.topic("t"), [ConfigChange("cleanup.policy", .set, "compact")])
        _ = try world.controller.incrementalAlterConfigs([change], now: world.now)
    }

    private func isAccepted(_ change: LakeChange, from broker: Int32 = 1) throws -> Bool {
        let epoch = try #require(world.epochs[broker])
        #expect(LakeChange(change.request(of: broker, epoch: epoch)) == change)
        return try world.controller.alterLake(change, for: broker, epoch: epoch, now: world.now)
            .value == nil
    }

    private func commit(
        _ table: Uuid, version: Int64, epoch: Int32 = 0, shape: TableShape = .append
    ) throws -> LakeChange {
        let pointer = LakeTable.Pointer(
            location: "s3://b/t", version: version, metadataKey: "v\(version)",
            positions: [.init(nextOffset: Offset(rawValue: version), lastEpoch: .none)],
            shape: shape)
        let topic = try #require(world.image.topics["t"])
        return .commit(table: table, topic: topic.id, pointer, in: LeaderEpoch(rawValue: epoch))
    }

    @Test func `only the present leader commits, and only from the present version`() throws {
        #expect(try !isAccepted(commit(first, version: 1)))
        #expect(try setLake("iceberg") == nil)
        try world.join(2)
        #expect(try !isAccepted(commit(first, version: 1), from: 2))
        let steps: [(LakeChange, Bool)] = try [
            (commit(first, version: 2), false), (commit(first, version: 1, epoch: 1), false),
            (commit(first, version: 1), true), (commit(first, version: 1), false),
            (commit(second, version: 1), false), (commit(second, version: 2), false),
            (commit(first, version: 3), false), (commit(first, version: 2), true),
        ]
        #expect(try steps.map { try isAccepted($0.0) } == steps.map(\.1))
        #expect(world.image.lakeTables.all.map(\.pointer.metadataKey) == ["v2"])
    }

    @Test func `a table outlives its topic, and gives its name to the next one`() throws {
        _ = try (setLake("iceberg"), isAccepted(commit(first, version: 1)))
        _ = try (setLake(""), setLake("delta"))
        _ = try world.controller.deleteTopics([.init(name: "t")], now: world.now)
        let closing = try #require(world.image.closings["t"])
        #expect(try isAccepted(.endClosing(closing, deletes: true)))
        try world.create("t", on: [[1]])
        #expect(world.image.lakeTables.named("t")?.id == first)
        _ = try setLake("iceberg")
        #expect(try !isAccepted(commit(first, version: 1)))
        #expect(try isAccepted(commit(second, version: 1)))
        #expect(world.image.lakeTables.all.map(\.name) == ["t__000000ab", "t"])
    }

    @Test func `a topic that is protected while its deletion waits for the table stays`() throws {
        _ = try (setLake("iceberg"), isAccepted(commit(first, version: 1)))
        _ = try world.controller.deleteTopics([.init(name: "t")], now: world.now)
        let closing = try #require(world.image.closings["t"])
        let record = ConfigRecord(.topic("t"), name: TopicSettings.protectionName, value: "true")
        _ = try world.controller.decide(now: world.now) { $0.add(.config(record)) }
        #expect(try isAccepted(.endClosing(closing, deletes: true)))
        #expect(world.image.topics["t"] != nil)
        #expect(world.image.closings["t"] == nil)
    }

    @Test func `a table is dropped only when nothing fills it, and forgotten only then`() throws {
        _ = try (setLake("iceberg"), isAccepted(commit(first, version: 1)))
        #expect(try !isAccepted(.drop(table: first)))
        _ = try (isAccepted(.forget(table: first)), setLake(""))
        #expect(try isAccepted(.drop(table: first)))
        #expect(world.image.lakeTables[first]?.state == .dropped)
        #expect(world.image.lakeTables.named("t") == nil)
        _ = try setLake("iceberg")
        #expect(try isAccepted(commit(second, version: 1)))
        #expect(try isAccepted(.forget(table: first)))
        #expect(world.image.lakeTables.all.map(\.id) == [second])
        #expect(try isAccepted(commit(second, version: 2)))
    }

    @Test func `the first table finalizes the feature, unless a node lacks it`() throws {
        let older = SupportedFeature.ofThisBuild.filter { $0.name != SupportedFeature.lakeVersion }
        try world.succeed(with: world.registration(1, features: older))
        #expect(try setLake("iceberg")?.contains("Broker 1 does not support") == true)
        try world.succeed(with: world.registration(1))
        #expect(!world.image.hasLake)
        #expect(try setLake("iceberg") == nil)
        #expect(world.image.hasLake)
    }

    @Test func `an upsert table needs nodes that know it`() throws {
        let name = SupportedFeature.lakeVersion
        let older =
            SupportedFeature.ofThisBuild.filter { $0.name != name } + [
                SupportedFeature(name: name, versions: 0...1)
            ]
        try world.succeed(with: world.registration(1, features: older))
        try compact()
        #expect(try setLake("iceberg")?.contains("only supports versions 0-1") == true)
        try world.succeed(with: world.registration(1))
        #expect(try setLake("iceberg") == nil)
        #expect(world.image.hasUpserts)
    }

    @Test func `an upsert table takes no commit that appends`() throws {
        try compact()
        _ = try setLake("iceberg")
        for version: Int64 in 1...2 {
            #expect(try !isAccepted(commit(first, version: version)))
            #expect(
                try isAccepted(commit(first, version: version, shape: TableShape(upsertWith: []))))
        }
    }

    @Test func `several brokers need a shared store`() throws {
        try world.join(2)
        #expect(try setLake("iceberg")?.contains("set strom.lake.store or strom.tier") == true)
    }
}
