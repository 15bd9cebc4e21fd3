import Authorization
import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterPeers
import Configuration
import KafkaMessages
import KafkaProtocol
import Relaying
import Security
import StorageSimulation
import Syscalls
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct RelayTests {
    private let world: ApiWorld

    init() throws {
        world = try ApiWorld(store: SimulatedStore()) {
            $0.layers.given["strom.tier"] = "file:///bucket"
            $0.listeners = ["PLAINTEXT", "OUTSIDE"].map {
                ListenerEndpoint(name: $0, security: .plaintext, host: "", port: 0)
            }
        }
        _ = try world.create("t", configs: ["diskless.enable": "true"])
    }

    private func frame(_ request: some RequestMessage, version: Int16) -> RelayedFrame {
        let bytes = PeerFrame.request(request, version: version, correlationID: 3, clientID: "app")
        var frame = RelayedFrame()
        frame.append(plain: .bytes(bytes.array(in: 4..<bytes.count)))
        return frame
    }

    /// Sends a ListGroups, with the client's name if `change` leaves it.
    private func relay(_ sequence: Int64, _ change: (inout RelayRequest) -> Void = { _ in }) throws
        -> RelayResponse
    {
        try world.ask(Relay.self) { request in
            var client = RelayRequest.Client()
            (client.principalType, client.principalName) = ("User", "ann")
            (client.hostAddress, client.listener) = ([192, 0, 2, 1], "OUTSIDE")
            (request.sequence, request.client) = (sequence, client)
            request.frame = frame(ListGroupsRequest(), version: 4)
            change(&request)
        }
    }

    @Test func `a frame is served with the name, the address and the listener of its client`()
        throws
    {
        #expect(try relay(0).frame.pieces.count == 1)
        let client = try #require(world.connection.relayed?.info)
        #expect(client.principal == Principal(name: "ann"))
        #expect(client.requester.address == IPAddress("192.0.2.1"))
        #expect(client.listener == "OUTSIDE")
        #expect(world.connection.principal == .anonymous)
    }

    @Test func `a frame without its client's name begins only right behind the one before`() throws
    {
        #expect(try relay(1) { $0.client = nil }.isLast)
        #expect(try !relay(5).isLast)
        #expect(try !relay(6) { $0.client = nil }.isLast)
        #expect(try relay(8) { $0.client = nil }.isLast)
    }

    @Test func `a listener that is unknown or protected differently is refused`() throws {
        let refused = ErrorCode.invalidRequest.rawValue
        #expect(try relay(0) { $0.client?.listener = "CONTROLLER" }.errorCode == refused)
        #expect(try relay(0) { $0.client?.securityProtocol = 3 }.errorCode == refused)
    }

    @Test func `a relayed client can neither relay nor act for another`() throws {
        var acting = ActForClientRequest()
        (acting.principalName, acting.clientHostAddress) = ("bob", [127, 0, 0, 1])
        for inner in [frame(RelayRequest(), version: 0), frame(acting, version: 0)] {
            let response = try relay(0) {
                $0.client?.listener = "PLAINTEXT"
                $0.frame = inner
            }
            #expect(response.errors.map(\.code) == [ErrorCode.invalidRequest.rawValue])
        }
    }

    @Test func `a reference must lie within an extent of the cluster's parcels`() throws {
        let relayObject = try #require(world.broker.image.tierName) + "/parcels/a/1"
        for (key, length, range) in [
            ("lake/t", 9, 0..<9), (relayObject, 9, 1..<10), (relayObject, Int(Int32.max), 0..<9),
        ] {
            let response = try relay(0) {
                $0.frame = RelayedFrame()
                $0.frame.append(range, of: StoreExtent(key, 0..<length, checksum: 0))
            }
            #expect(response.errorCode == ErrorCode.invalidRequest.rawValue)
        }
    }

    @Test(arguments: [(Int32(1_002_001), ErrorCode.none), (1_001_002, .rebootstrapRequired)])
    func `ApiVersions takes the id of a stand-in for this broker`(id: Int32, code: ErrorCode) throws
    {
        let response = try world.ask(ApiVersions.self, version: 5) {
            ($0.clientSoftwareName, $0.clientSoftwareVersion) = ("test", "1")
            ($0.clusterId, $0.nodeId) = (world.broker.clusterID, id)
        }
        #expect(response.errorCode == code.rawValue)
    }
}
