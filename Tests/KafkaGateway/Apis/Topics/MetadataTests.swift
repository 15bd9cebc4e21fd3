import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct MetadataTests {
    @Test func `a broker names itself when all brokers are fenced`() throws {
        let world = try ApiWorld()
        let broker = world.broker
        let now = world.context.wallTime
        _ = try broker.controller.fence(1, epoch: broker.epoch, now: now)
        world.settle()
        try #require(world.context.image.liveBrokers.isEmpty)
        #expect(try world.ask(Metadata.self).brokers.map(\.nodeId) == [1])
    }

    @Test(arguments: Metadata.versions)
    func `all topics, named ones, or none are told`(version: Int16) throws {
        let world = try ApiWorld()
        try world.create("a", partitions: 2)
        try world.create("b")
        let all = try world.ask(Metadata.self, version: version) { request in
            request.topics = version == 0 ? [] : nil
        }
        #expect(all.topics.map(\.name) == ["a", "b"])
        #expect(all.brokers.map(\.nodeId) == [1])
        #expect(all.topics[0].partitions.map(\.leaderId) == [1, 1])
        if version >= 1 {
            let none = try world.ask(Metadata.self, version: version) { $0.topics = [] }
            #expect(none.topics.isEmpty)
            #expect(none.controllerId == 1)
        }
        let one = try world.ask(Metadata.self, version: version) { $0.topics = [.init("b")] }
        #expect(one.topics.map(\.name) == ["b"])
    }

    @Test func `a missing topic is told as such, and made where that is allowed`() throws {
        let world = try ApiWorld()
        for isAllowed in [false, true] {
            let response = try world.ask(Metadata.self) { request in
                request.topics = [.init("new"), .init("a b")]
                request.allowAutoTopicCreation = isAllowed
            }
            #expect(response.topics.map(\.errorCode) == [3, 17])
            #expect((world.context.image.topics["new"] != nil) == isAllowed)
        }
        #expect(world.context.image.topics["a b"] == nil)
    }

    @Test func `from version 12 on topics are found by id`() throws {
        let world = try ApiWorld()
        let id = try world.create("t")
        var byID = MetadataRequest.Topics()
        byID.name = nil
        byID.topicId = id
        var unknown = byID
        unknown.topicId = Uuid(high: 1, low: 1)
        var named = byID
        named.name = ""
        named.topicId = try world.create("u")
        var alias = byID
        alias.name = "other"
        let response = try world.ask(Metadata.self, version: 12) {
            $0.topics = [byID, unknown, named, alias]
        }
        #expect(response.topics.map(\.name) == ["t", nil, "u"])
        #expect(response.topics.map(\.errorCode) == [0, 100, 0])
        let old = try world.ask(Metadata.self, version: 11) { $0.topics = [byID] }
        #expect(old.topics.map(\.errorCode) == [42])
    }

    @Test func `each client is told the address of the listener that it came in on`() throws {
        let world = try ApiWorld()
        let local = try world.ask(Metadata.self)
        #expect(local.brokers.map(\.host) == ["localhost"])
        #expect(local.brokers.map(\.port) == [19092])
        let address = SocketAddress(ip: .loopback4, port: 9093)
        let outside = try world.ask(
            Metadata.self,
            on: ConnectionInfo(listener: "OUTSIDE", localAddress: address, peerAddress: address))
        #expect(outside.brokers.map(\.host) == ["example.org"])
        #expect(outside.brokers.map(\.port) == [9093])
    }

    @Test func `another broker without a host does not get the address of this one`() throws {
        let world = try ApiWorld()
        let controller = world.broker.controller
        let now = world.context.wallTime
        let endpoint = Endpoint(name: "PLAINTEXT", host: "", port: 1, securityProtocol: 0)
        let other = Registration(
            id: 2, incarnation: Uuid(high: 2, low: 2), endpoints: [endpoint], rack: nil,
            directories: [])
        _ = try controller.unfence(2, epoch: controller.register(other, now: now).value, now: now)
        world.settle()
        #expect(world.context.image.liveBrokers.count == 2)
        #expect(try world.ask(Metadata.self).brokers.map(\.nodeId) == [1])
    }

    @Test func `a client on the host of the container uses localhost and the published port`()
        throws
    {
        let address = SocketAddress(ip: IPAddress(version4: 0xAC11_0002), port: 9092)
        let world = try ApiWorld()
        let response = try world.ask(
            Metadata.self,
            on: ConnectionInfo(
                listener: "PLAINTEXT", localAddress: address, peerAddress: address,
                publishedPort: 29092))
        #expect(response.brokers.map(\.host) == ["localhost"])
        #expect(response.brokers.map(\.port) == [29092])
    }

    @Test(arguments: [
        ("localhost", "127.0.0.1", "localhost"), ("localhost", "::1", "localhost"),
        ("", "127.0.0.1", "localhost"), ("", "127.0.1.1", "127.0.1.1"),
        ("", "10.0.0.7", "10.0.0.7"),
        ("127.0.0.1", "127.0.0.1", "127.0.0.1"), ("::1", "::1", "::1"),
        ("127.0.0.2", "127.0.0.2", "127.0.0.2"), ("a-host", "127.0.1.1", "a-host"),
    ])
    func `a client is told an address at which this listener takes connections`(
        listener: String, address: String, told: String
    ) throws {
        let world = try ApiWorld {
            $0.listeners = [
                ListenerEndpoint(
                    name: "PLAINTEXT", security: .plaintext, host: listener, port: 9092)
            ]
        }
        let local = SocketAddress(ip: try #require(IPAddress(address)), port: 9092)
        let response = try world.ask(
            Metadata.self,
            on: ConnectionInfo(listener: "PLAINTEXT", localAddress: local, peerAddress: local))
        #expect(response.brokers.map(\.host) == [told])
    }

    @Test(arguments: [(UInt16(19092), Int32(19092)), (0, 9092)])
    func `an advertised port holds also without an advertised host`(
        port: UInt16, told: Int32
    ) throws {
        let world = try ApiWorld {
            $0.advertisedListeners = [
                ListenerEndpoint(name: "PLAINTEXT", security: .plaintext, host: "", port: port)
            ]
        }
        let address = SocketAddress(ip: IPAddress(version4: 0xAC11_0002), port: 9092)
        for published in [nil, UInt16(9092)] {
            let response = try world.ask(
                Metadata.self,
                on: ConnectionInfo(
                    listener: "PLAINTEXT", localAddress: address, peerAddress: address,
                    publishedPort: published))
            #expect(response.brokers.map(\.host) == [published == nil ? "172.17.0.2" : "localhost"])
            #expect(response.brokers.map(\.port) == [told])
        }
    }

    @Test func `a leader that is not on the client's listener is none`() throws {
        let world = try ApiWorld()
        try world.create("t")
        let address = SocketAddress(ip: .loopback4, port: 9094)
        for (version, code) in [(Int16(5), Int16(5)), (6, 72)] {
            let response = try world.ask(
                Metadata.self, version: version,
                on: ConnectionInfo(listener: "OTHER", localAddress: address, peerAddress: address)
            ) { $0.topics = [.init("t")] }
            #expect(response.topics[0].partitions.map(\.errorCode) == [code])
            #expect(response.topics[0].partitions.map(\.leaderId) == [-1])
        }
    }

    @Test func `operations are told when they are asked for`() throws {
        let world = try ApiWorld()
        try world.create("t")
        for isAsked in [false, true] {
            let response = try world.ask(Metadata.self, version: 10) { request in
                request.topics = [.init("t")]
                request.includeTopicAuthorizedOperations = isAsked
                request.includeClusterAuthorizedOperations = isAsked
            }
            #expect(response.topics[0].topicAuthorizedOperations == (isAsked ? 0xDF8 : .min))
            #expect(response.clusterAuthorizedOperations == (isAsked ? 0x1FA0 : .min))
        }
    }
}
