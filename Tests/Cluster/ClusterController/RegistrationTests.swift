import Bytes
import KafkaMessages
import Syscalls
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct RegistrationTests {
    private let directory = Uuid(high: 9, low: 9)

    private func isInvalid(_ body: () throws -> Void) -> Bool {
        do {
            try body()
            return false
        } catch ClusterError.invalidRegistration {
            return true
        } catch {
            return false
        }
    }

    @Test func `a broker that was killed takes part again at once`() throws {
        let world = try MemberWorld(brokers: 1...2)
        let before = try #require(world.image.brokers[2])
        world.controller.sessions.withLock { $0.disconnect(2) }
        _ = try world.controller.register(
            world.registration(2), isSuccessor: true, at: world.instant, now: world.now)
        let after = try #require(world.image.brokers[2])
        #expect(after.epoch > before.epoch)
        #expect(after.isFenced)
    }

    @Test func `a copy of the data directory does not show that a broker has ended`() throws {
        let world = try MemberWorld(brokers: 1...2)
        let copy = world.registration(2)
        #expect(throws: ClusterError.duplicateBroker) {
            try world.controller.register(
                copy, isSuccessor: true, at: world.instant, now: world.now)
        }
        world.controller.sessions.withLock { $0.disconnect(2) }
        #expect(throws: ClusterError.duplicateBroker) { try world.register(copy) }
        // Nor does a new controller know it, or one that has had no heartbeat yet.
        world.controller.sessions.withLock { $0 = BrokerSessions() }
        #expect(throws: ClusterError.duplicateBroker) { try world.register(copy) }
        try world.register(world.registration(3))
        #expect(throws: ClusterError.duplicateBroker) { try world.register(world.registration(3)) }
    }

    @Test
    func
        `an incarnation that is heard of keeps others from its id, until it is silent or has ended`()
        throws
    {
        let world = try MemberWorld(brokers: 1...2)
        let later = world.registration(2, directories: [Uuid(high: 9, low: 9)])
        #expect(throws: ClusterError.duplicateBroker) { try world.register(later) }
        world.milliseconds = 9001
        let epoch = try world.register(later)
        #expect(world.image.brokers[2]?.incarnation == later.incarnation)
        #expect(world.image.brokers[2]?.epoch == epoch)

        _ = try world.beat(2)
        #expect(try world.beat(2, wantsShutdown: true).mayEnd)
        try world.register(world.registration(2))
    }

    @Test func `who asks again gets the same epoch, and no second record`() throws {
        let world = try MemberWorld()
        let registration = world.registration(2)
        let epoch = try world.register(registration)
        let count = world.recordCount
        #expect(try world.register(registration) == epoch)
        #expect(world.recordCount == count)
        _ = try world.beat(2)
        #expect(try world.register(registration) == epoch)
        #expect(world.image.brokers[2]?.isFenced == false)
    }

    @Test func `a registration needs listeners and directories of its own`() throws {
        let world = try MemberWorld()
        let own = Uuid(high: 2, low: 1)
        for directories in [[], [.zero], [directory, directory], [own]] as [[Uuid]] {
            let wrong = world.registration(2, directories: directories)
            #expect(isInvalid { try world.register(wrong) }, "\(directories)")
        }
        let silent = Registration(
            id: 2, incarnation: directory, endpoints: [], rack: nil, directories: [directory])
        #expect(isInvalid { try world.register(silent) })
        #expect(world.image.brokers[2] == nil)
    }

    @Test func `a broker must do what the cluster has finalized`() throws {
        let world = try MemberWorld()
        let metadata = SupportedFeature(name: "metadata.version", versions: 7...30)
        let groups = SupportedFeature(name: "group.version", versions: 0...1)
        let transactions = SupportedFeature(name: "transaction.version", versions: 0...2)
        let eligible = SupportedFeature(name: SupportedFeature.eligibleLeaders, versions: 0...1)
        let own = SupportedFeature(name: SupportedFeature.clusterVersion, versions: 0...6)
        let newer = ["share.version", "streams.version"].map {
            SupportedFeature(name: $0, versions: 0...1)
        }
        let later = SupportedFeature(name: "later.version", versions: 1...2)
        #expect(isInvalid { try world.register(world.registration(2, features: [groups])) })
        for features in [
            [metadata, groups, eligible, own], [metadata, groups, transactions, eligible],
            [metadata, groups, transactions, eligible, own, later],
            [
                SupportedFeature(name: "metadata.version", versions: 7...29), groups, transactions,
                eligible, own,
            ],
        ] {
            #expect(throws: ClusterError.self) {
                try world.register(world.registration(2, features: features + newer))
            }
        }
        try world.register(
            world.registration(
                2, features: [metadata, groups, transactions, eligible, own] + newer))
    }

    @Test func `a new incarnation takes no lead, and is eligible only where nobody is in sync`()
        throws
    {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[2, 3], [3, 2]])
        try world.create("alone", on: [[2]])
        world.milliseconds = 9001
        _ = try world.beat(3)
        try world.register(world.registration(2))
        #expect(world.leaders("t") == [3, 3])
        #expect(world.leaders("alone") == [-1])
        #expect(world.image.topics["t"]?.partitions.map(\.isr) == [[3], [3]])
        #expect(world.image.topics["alone"]?.partitions.map(\.isr) == [[]])
        #expect(world.image.topics["alone"]?.partitions.map(\.eligibleLeaderReplicas) == [[2]])
        _ = try world.beat(2)
        #expect(world.leaders("t") == [3, 3])
        #expect(world.leaders("alone") == [2])
    }
}
