import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct LoopContextTests {
    @Test func `settings that change while the broker runs are in force with their image`() throws {
        let world = try ApiWorld()
        let key = "max.connections.per.ip"
        #expect(try world.alter(4, "", (key, 0, "7")) == 0)
        #expect(world.context.configuration.connections.maxCountPerIP == 7)
        #expect(try world.alter(4, "1", (key, 0, "8")) == 0)
        #expect(world.context.configuration.connections.maxCountPerIP == 8)
        #expect(try world.alter(4, "1", (key, 1, nil)) == 0)
        #expect(try world.alter(4, "", (key, 1, nil)) == 0)
        #expect(world.context.configuration.connections.maxCountPerIP == Int(Int32.max))
    }

    @Test(arguments: [false, true])
    func `after a pause only clients are held, and none of a single broker`(isAlone: Bool) throws {
        let world = try ApiWorld()
        if !isAlone { _ = try world.register() }
        world.context.beginTurn(at: world.context.now, world.context.wallTime)
        world.pass(milliseconds: 60_000)
        #expect(world.context.beginTurn(at: world.context.now, world.context.wallTime) != isAlone)
        func held() -> [ApiKey] {
            [.produce, .fetch, .metadata, .apiVersions, .vote, .brokerHeartbeat].filter {
                world.context.holds($0, on: world.connection)
            }
        }
        #expect(held() == (isAlone ? [] : [.produce, .fetch, .metadata]))
        world.connection.clientSoftwareName = "strom-peer"
        #expect(held() == (isAlone ? [] : [.produce]))
    }

    @Test func `large appends to one log are written before the turn ends`() throws {
        let world = try ApiWorld()
        let replica = try #require(world.broker.replica(of: world.create("t"), 0))
        world.context.noteAppend(of: 8 << 20, to: replica)
        #expect(!world.context.mustWriteAppends)
        world.context.noteAppend(of: 8 << 20, to: replica)
        #expect(world.context.mustWriteAppends)
        #expect(world.context.writeAppends() && !world.context.mustWriteAppends)
    }

    @Test func `an older image that arrives late changes nothing`() throws {
        let world = try ApiWorld()
        let older = world.context.image
        #expect(try world.alter(4, "1", ("max.connections.per.ip", 0, "8")) == 0)
        let newer = world.context.image.offset
        #expect(newer > older.offset)
        #expect(!world.context.take(older))
        #expect(world.context.image.offset == newer)
        #expect(world.context.configuration.connections.maxCountPerIP == 8)
    }
}
