import Authorization
import Configuration
import KafkaMessages
import KafkaProtocol
import Security
import Syscalls
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct ActForClientTests {
    private func act(in world: ApiWorld, at host: [UInt8] = [127, 0, 0, 9]) throws -> ErrorCode {
        let response = try world.ask(ActForClient.self) {
            $0.principalType = "User"
            $0.principalName = "ann"
            $0.clientHostAddress = host
        }
        return ErrorCode(rawValue: response.errorCode)
    }

    @Test func `the connection takes the client's name and address, and gets no tokens`() throws {
        let world = try ApiWorld { $0.interBrokerListenerName = "PLAINTEXT" }
        #expect(try act(in: world, at: [1]) == .invalidRequest)
        #expect(try act(in: world) == .none)
        #expect(world.connection.principal == Principal(name: "ann"))
        #expect(world.connection.requester.address == IPAddress("127.0.0.9"))
        #expect(world.connection.usesToken)
    }

    @Test func `a listener for clients refuses it`() throws {
        let world = try ApiWorld { $0.interBrokerListenerName = "INTERNAL" }
        #expect(try act(in: world) == .invalidRequest)
        #expect(world.connection.principal == .anonymous)
    }
}
