import Bytes
import ClusterBroker
import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Security
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct EnvelopeTests {
    /// A request with its header, as a client sends it.
    private func bytes<Request: RequestMessage>(_ request: Request, version: Int16) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(Request.apiKey)
        writer.write(version)
        writer.write(7 as Int32)
        writer.write(4 as Int16)
        writer.write("test")
        if version >= Request.flexibleFrom { writer.writeUnsignedVarint(0) }
        request.encode(to: &writer, version: version)
        return unsafe writer.buffer.bytes.withUnsafeBytes { unsafe Array($0) }
    }

    @Test func `a fetch of records is refused`() throws {
        let world = try ApiWorld()
        _ = try world.create("t")
        _ = try world.produce(world.batch(["a"]), to: "t")
        var fetch = FetchRequest()
        fetch.topics = [.init()]
        fetch.topics[0].topic = "t"
        fetch.topics[0].partitions = [.init()]
        #expect(
            try ask(world, bytes(fetch, version: 12)).errorCode == ErrorCode.invalidRequest.rawValue
        )
    }

    private func ask(
        _ world: ApiWorld, _ request: [UInt8], host: [UInt8] = [127, 0, 0, 1],
        principal: [UInt8]? = nil
    ) throws -> EnvelopeResponse {
        try world.ask(Envelope.self) {
            $0.requestData = request
            $0.requestPrincipal = principal
            $0.clientHostAddress = host
        }
    }

    @Test func `the controller does what another broker's client asks for`() throws {
        let world = try ApiWorld()
        var request = CreateTopicsRequest()
        var topic = CreateTopicsRequest.Topics()
        topic.name = "a"
        topic.numPartitions = 2
        topic.replicationFactor = 1
        request.topics = [topic]
        request.timeoutMs = 1000
        let response = try ask(world, bytes(request, version: 7))
        #expect(response.errorCode == 0)
        #expect(world.broker.image.topics["a"]?.partitions.count == 2)
        let answer = try #require(response.responseData)
        var reader = ByteReader(unsafe answer.span.bytes)
        #expect(reader.read(Int32.self) == 7)
        reader.skip(1)
        let created = try CreateTopicsResponse(from: &reader, version: 7)
        #expect(created.topics.map(\.errorCode) == [0])
    }

    @Test func `a request in an envelope has the rights of its client`() throws {
        let world = try ApiWorld.withAuthorizer()
        var alice = DefaultPrincipalData()
        alice.name = "alice"
        alice.type = "User"
        var writer = ByteWriter()
        writer.write(0 as Int16)
        alice.encode(to: &writer, version: 0)
        let principal = unsafe writer.buffer.bytes.withUnsafeBytes { unsafe Array($0) }
        var request = CreateAclsRequest()
        request.creations = [.sample]
        func code() throws -> Int16? {
            let response = try ask(world, bytes(request, version: 3), principal: principal)
            let answer = try #require(response.responseData)
            var reader = ByteReader(unsafe answer.span.bytes)
            reader.skip(5)
            return try CreateAclsResponse(from: &reader, version: 3).results.first?.errorCode
        }
        #expect(try code() == 31)
        try world.allow("alice", .alter(.cluster), on: "")
        #expect(try code() == 0)
    }

    @Test func `an envelope without a request or an address is refused`() throws {
        let world = try ApiWorld()
        #expect(try ask(world, []).errorCode == 42)
        let request = bytes(DeleteTopicsRequest(), version: 6)
        #expect(try ask(world, request, host: [1]).errorCode == 42)
    }
}
