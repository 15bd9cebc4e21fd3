import Configuration
import Security
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct OffsetAccessTests {
    private func commit(_ world: ApiWorld, _ topics: [String], by client: ConnectionInfo) throws
        -> [Int16]
    {
        try world.ask(OffsetCommit.self, version: 9, on: client) { request in
            request.groupId = "g"
            request.generationIdOrMemberEpoch = -1
            request.topics = topics.map { name in
                var topic = OffsetCommitRequest.Topics()
                topic.name = name
                topic.partitions = [.init()]
                return topic
            }
        }.topics.map { $0.partitions[0].errorCode }
    }

    @Test(arguments: [7, 9] as [Int16])
    func `offsets of topics that the client may not describe are kept from it`(version: Int16)
        throws
    {
        let world = try ApiWorld.withCoordinator { $0.authorization = .ofTests }
        for name in ["a", "b"] { try world.create(name) }
        #expect(try commit(world, ["a", "b"], by: world.connection) == [0, 0])
        let alice = world.login("alice")
        #expect(try commit(world, ["a"], by: alice) == [30])
        try world.allow("alice", .read(.group), on: "g")
        #expect(try commit(world, ["a"], by: alice) == [29])
        try world.allow("alice", .read(.topic), on: "a")
        #expect(try commit(world, ["b", "a"], by: alice).sorted() == [0, 29])

        /// The codes and offsets by topic.
        func fetched(_ names: [String]?) throws -> [String: [Int64]] {
            let response = try world.ask(OffsetFetch.self, version: version, on: alice) { request in
                var group = OffsetFetchRequest.Groups()
                group.groupId = "g"
                group.topics = names?.map { name in
                    var topic = OffsetFetchRequest.Groups.Topics()
                    topic.name = name
                    topic.partitionIndexes = [0]
                    return topic
                }
                request.groups = [group]
                request.groupId = "g"
                request.topics = names?.map { name in
                    var topic = OffsetFetchRequest.Topics()
                    topic.name = name
                    topic.partitionIndexes = [0]
                    return topic
                }
            }
            let rows =
                version < 8
                ? response.topics.map {
                    (
                        $0.name,
                        [Int64($0.partitions[0].errorCode), $0.partitions[0].committedOffset]
                    )
                }
                : response.groups[0].topics.map {
                    (
                        $0.name,
                        [Int64($0.partitions[0].errorCode), $0.partitions[0].committedOffset]
                    )
                }
            return Dictionary(uniqueKeysWithValues: rows)
        }
        #expect(try fetched(["a", "b"]) == ["a": [0, 0], "b": [29, -1]])
        #expect(try fetched(nil) == ["a": [0, 0]])
    }
}
