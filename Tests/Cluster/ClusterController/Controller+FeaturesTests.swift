import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import SimulationCore
import StorageSimulation
import Syscalls
import Telemetry
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct FeatureUpdateTests {
    private func update(
        _ world: BrokerWorld, _ updates: FeatureUpdate..., validateOnly: Bool = false
    ) throws -> [ClusterError?] {
        let decision = try world.broker.controller.updateFeatures(
            updates, validateOnly: validateOnly, now: world.now)
        world.settle()
        return decision.value
    }

    @Test func `a level falls if the asker says so, and rises again`() throws {
        let world = try BrokerWorld()
        #expect(try update(world, FeatureUpdate("group.version", to: 0, .safeDowngrade)) == [nil])
        #expect(world.broker.image.features["group.version"] == nil)
        #expect(try update(world, FeatureUpdate("group.version", to: 1, .upgrade)) == [nil])
        #expect(world.broker.image.features["group.version"] == 1)
    }

    @Test(arguments: [
        (FeatureUpdate("no.such.feature", to: 1, .upgrade), "does not support this feature."),
        (FeatureUpdate("group.version", to: 2, .upgrade), "only supports versions 0-1."),
        (FeatureUpdate("group.version", to: -1, .unsafeDowngrade), "cannot be less than 0."),
        (FeatureUpdate("group.version", to: 0, .upgrade), "either safe or unsafe downgrade."),
        (FeatureUpdate("group.version", to: 1, nil), "does not support the given upgrade type."),
        (FeatureUpdate("metadata.version", to: 34, .upgrade), "only supports versions 7-33."),
        (FeatureUpdate("metadata.version", to: 0, .safeDowngrade), "only supports versions 7-33."),
        (FeatureUpdate("metadata.version", to: 28, .safeDowngrade), "might delete metadata"),
        (FeatureUpdate("metadata.version", to: 28, .unsafeDowngrade), "Unsafe metadata downgrade"),
        (FeatureUpdate("strom.cluster.version", to: 0, .safeDowngrade), "could not read"),
        (FeatureUpdate("strom.cluster.version", to: 0, .unsafeDowngrade), "could not read"),
    ])
    func `what cannot be is refused with the level and the reason`(
        wanted: FeatureUpdate, reason: String
    ) throws {
        let world = try BrokerWorld()
        let before = world.broker.image.features
        guard case .invalidUpdateVersion(let sentence) = try update(world, wanted)[0] else {
            Issue.record("\(wanted) was taken")
            return
        }
        let begin = "Invalid update version \(wanted.level) for feature \(wanted.feature). "
        #expect(sentence.hasPrefix(begin), "\(sentence)")
        #expect(sentence.contains(reason), "\(sentence)")
        #expect(world.broker.image.features == before)
    }

    @Test func `a downgrade does not lead up`() throws {
        let world = try BrokerWorld()
        _ = try update(world, FeatureUpdate("group.version", to: 0, .unsafeDowngrade))
        let errors = try update(world, FeatureUpdate("group.version", to: 1, .safeDowngrade))
        #expect(errors[0]?.message.hasSuffix("Can't downgrade to a newer version.") == true)
    }

    @Test func `one that is refused keeps all others from being changed; a feature twice is too`()
        throws
    {
        let world = try BrokerWorld()
        let falling = FeatureUpdate("group.version", to: 0, .safeDowngrade)
        let errors = try update(world, falling, FeatureUpdate("nonsense", to: 1, .upgrade))
        #expect(errors[0] == nil)
        #expect(errors[1] != nil)
        let twice = try update(world, falling, falling)
        #expect(twice == [nil, .invalidRequest("Each feature must appear at most once.")])
        #expect(world.broker.image.features["group.version"] == 1)
    }

    @Test func `the level that there is and a request that only asks append nothing`() throws {
        let world = try BrokerWorld()
        let offset = world.broker.image.offset
        #expect(try update(world, FeatureUpdate("group.version", to: 1, .upgrade)) == [nil])
        let errors = try update(
            world, FeatureUpdate("group.version", to: 0, .safeDowngrade), validateOnly: true)
        #expect(errors == [nil])
        #expect(world.broker.image.offset == offset)
    }

    @Test func `a level that was lowered stays so over a restart`() throws {
        let world = try BrokerWorld()
        _ = try update(world, FeatureUpdate("group.version", to: 0, .safeDowngrade))
        try world.crash(.powerLoss)
        #expect(
            world.broker.image.features == [
                "metadata.version": 30, "transaction.version": 2,
                "eligible.leader.replicas.version": 1, "strom.cluster.version": 6,
                "share.version": 1, "streams.version": 1,
            ])
    }

    @Test
    func `a broker alone takes on what its last incarnation could not do, with others it waits`()
        throws
    {
        #expect(
            try finalizedByStart(in: older(brokers: [1])) == [
                "metadata.version": 30, "group.version": 1, "transaction.version": 2,
                "eligible.leader.replicas.version": 1, "strom.cluster.version": 6,
                "share.version": 1, "streams.version": 1,
            ])
        #expect(try finalizedByStart(in: older(brokers: [1, 2])) == [:])
    }

    @Test func `a broker alone goes on from level 1 of its last incarnation`() throws {
        var image = older(brokers: [1])
        image.apply(.featureLevel(FeatureLevelRecord(name: "strom.cluster.version", level: 1)))
        #expect(try finalizedByStart(in: image)["strom.cluster.version"] == 6)
    }

    @Test(arguments: [4, 5, 6] as [Int16])
    func `a migration ends at the highest level that all nodes have`(highest: Int16) throws {
        var image = older(brokers: [])
        let broker = BrokerImage(
            id: 2, incarnation: Uuid(high: 1, low: 1), epoch: 1, endpoints: [], rack: nil,
            directories: [],
            features: [
                .migration, SupportedFeature(name: "strom.cluster.version", versions: 0...highest),
            ], isFenced: false, isInControlledShutdown: false)
        image.apply(.registerBroker(RegisterBrokerRecord(broker)))
        let controller = controller(FakeQuorum(), image)
        _ = try controller.updateFeatures(
            [FeatureUpdate("strom.migration", to: 0, .safeDowngrade)], now: Timestamp(rawValue: 0))
        #expect(controller.latestImage.clusterVersion == highest)
    }

    @Test(arguments: [
        FeatureUpdate("metadata.version", to: 31, .upgrade),
        FeatureUpdate("share.version", to: 2, .upgrade),
    ])
    func `a level of Kafka 4,4 waits until version 0,5,0 cannot come back`(update: FeatureUpdate)
        throws
    {
        let world = try MemberWorld()
        func refusal() throws -> String? {
            try world.controller.updateFeatures([update], now: world.now).value[0]?.message
        }
        try world.setLevel(4)
        #expect(try refusal()?.contains("Version 0.5.0 can still join") == true)
        try world.setLevel(5)
        #expect(try refusal() == nil)
    }

    @Test(arguments: [1, 2, 3] as [Int16])
    func `a retired level is replaced once all nodes can, and an older node cannot come back`(
        level: Int16
    ) throws {
        let world = try MemberWorld(brokers: 1...2)
        let old = SupportedFeature.ofThisBuild.map {
            $0.name == "strom.cluster.version"
                ? SupportedFeature(name: $0.name, versions: 0...level) : $0
        }
        var stopped = try #require(world.controller.latestImage.brokers[2])
        stopped = BrokerImage(
            id: 2, incarnation: stopped.incarnation, epoch: stopped.epoch, endpoints: [], rack: nil,
            directories: [], features: old, isFenced: true, isInControlledShutdown: false)
        _ = try world.controller.decide(now: world.now) {
            $0.add(.registerBroker(RegisterBrokerRecord(stopped)))
        }
        try world.setLevel(level)
        func replace() throws -> String? {
            try world.controller.replaceRetiredLevel(members: nil, now: world.now)
        }
        #expect(try replace() == "Broker 2 only supports versions 0-\(level).")
        #expect(world.controller.latestImage.awaitsUpgrade)
        let refusal = world.registration(2, features: old).validationError(
            in: world.controller.latestImage)
        #expect(refusal?.message.contains("finalized version 4 of strom.cluster.version") == true)
        world.milliseconds += 60_000
        try world.register(world.registration(2))
        #expect(try replace() == nil)
        #expect(world.controller.latestImage.clusterVersion == 4)
    }

    @Test func `no cluster is raised to a retired level`() throws {
        let decision = try controller(FakeQuorum(), older(brokers: [])).updateFeatures(
            [FeatureUpdate("strom.cluster.version", to: 3, .upgrade)], now: Timestamp(rawValue: 0))
        #expect(decision.value[0]?.message.hasSuffix("The lowest level above 0 is 4.") == true)
    }

    @Test func `a broker that cannot do a level keeps the cluster from it`() throws {
        let controller = controller(FakeQuorum(), older(brokers: [1, 2]))
        let decision = try controller.updateFeatures(
            [FeatureUpdate("group.version", to: 1, .upgrade)], now: Timestamp(rawValue: 0))
        let sentence = decision.value[0]?.message
        #expect(sentence?.hasSuffix("Broker 1 does not support this feature.") == true)
    }

    @Test func `a broker alone raises nothing beside a controller that may be older`() throws {
        #expect(try finalizedByStart(in: older(brokers: [1], controllers: [1, 2])) == [:])
    }

    @Test func `a setting holds back the levels of a broker alone, and Strom's own of a new one`()
        throws
    {
        #expect(try finalizedByStart(in: older(brokers: [1]), upgrades: false) == [:])
        let world = try BrokerWorld { $0.membership.upgradesFeatures = false }
        #expect(world.broker.image.clusterVersion == 4)
        #expect(try update(world, FeatureUpdate("strom.cluster.version", to: 5, .upgrade)) == [nil])
        #expect(world.broker.image.clusterVersion == 5)
    }

    @Test(arguments: [true, false])
    func `a cluster that Kafka's tool has formatted begins with Strom's level too`(upgrades: Bool)
        throws
    {
        let quorum = FakeQuorum()
        let level = FeatureLevelRecord(name: "metadata.version", level: 25)
        _ = try controller(
            quorum, MetadataImage(clusterID: ""), upgrades: upgrades,
            formatted: [.featureLevel(level)]
        ).bootstrap(now: Timestamp(rawValue: 0))
        var image = MetadataImage(clusterID: "")
        for record in quorum.records.withLock({ $0 }) { image.apply(record) }
        #expect(image.features["metadata.version"] == 25)
        #expect(image.clusterVersion == (upgrades ? 6 : 0))
    }

    @Test func `an older controller that has left does not keep the cluster from a level`() throws {
        let controller = controller(FakeQuorum(), older(brokers: [], controllers: [2]))
        func refusal(members: Set<Int32>) throws -> String? {
            try controller.updateFeatures(
                [FeatureUpdate("strom.cluster.version", to: 4, .upgrade)], members: members,
                now: Timestamp(rawValue: 0)
            ).value[0]?.message
        }
        #expect(try refusal(members: [1, 2])?.contains("Controller 2 does not support") == true)
        #expect(try refusal(members: [1, 3]) == nil)
    }

    /// The levels that broker 1 finalizes when it registers.
    private func finalizedByStart(
        in image: MetadataImage, upgrades: Bool = true
    ) throws -> [String: Int16] {
        let quorum = FakeQuorum()
        let broker = Registration(
            id: 1, incarnation: Uuid(high: 2, low: 2), endpoints: [], rack: nil, directories: [])
        _ = try controller(quorum, image, upgrades: upgrades)
            .register(broker, now: Timestamp(rawValue: 0))
        var after = MetadataImage(clusterID: "")
        for record in quorum.records.withLock({ $0 }) { after.apply(record) }
        return after.features
    }

    private func controller(
        _ quorum: FakeQuorum, _ image: MetadataImage, upgrades: Bool = true,
        formatted: [MetadataRecord] = []
    ) -> Controller {
        var configuration = BrokerConfiguration()
        configuration.membership.upgradesFeatures = upgrades
        return Controller(
            quorum: quorum, image: image, epoch: LeaderEpoch(rawValue: 1),
            configuration: configuration, memory: MemoryLedger(ceiling: 64 << 20),
            random: SeededGenerator(seed: 1), formatted: formatted)
    }

    /// A cluster whose brokers know neither groups of KIP-848 nor transactions.
    private func older(brokers: [Int32], controllers: [Int32] = []) -> MetadataImage {
        var image = MetadataImage(clusterID: "")
        image.apply(.featureLevel(FeatureLevelRecord(name: "metadata.version", level: 29)))
        for id in brokers {
            let broker = BrokerImage(
                id: id, incarnation: Uuid(high: 1, low: 1), epoch: 1, endpoints: [], rack: nil,
                directories: [],
                features: [SupportedFeature(name: "metadata.version", versions: 7...29)],
                isFenced: false, isInControlledShutdown: false)
            image.apply(.registerBroker(RegisterBrokerRecord(broker)))
        }
        for id in controllers {
            let controller = ControllerImage(
                id: id, incarnation: Uuid(high: 1, low: 1), endpoints: [],
                features: [SupportedFeature(name: "metadata.version", versions: 7...29)])
            image.apply(.registerController(RegisterControllerRecord(controller)))
        }
        return image
    }
}
