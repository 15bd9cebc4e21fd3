import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterBroker
@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct FindCoordinatorTests {
    @Test(arguments: [false, true])
    func `a broker that is cut off answers a client's first search only`(isListed: Bool) throws {
        let world = try FailoverWorld().api
        world.connection.clientSoftwareName = FailoverWorld.librdkafka
        world.broker.doubt.confirm(heartbeatSentAt: world.context.now)
        world.pass(milliseconds: 10_000)
        if isListed { world.broker.doubt.note(listingBy: 2, askedAt: world.context.now) }
        func isAnswered() -> Bool {
            (try? world.begin(FindCoordinator.self) { $0.coordinatorKeys = ["g"] }) != nil
        }
        #expect(isAnswered())
        #expect(isAnswered() == isListed)
    }

    @Test(arguments: FindCoordinator.versions)
    func `every key has an answer of its own`(version: Int16) throws {
        let world = try ApiWorld()
        func codes(_ type: Int8) throws -> [Int16] {
            let response = try world.ask(FindCoordinator.self, version: version) { request in
                request.keyType = type
                request.key = "x"
                request.coordinatorKeys = ["x", "y"]
            }
            return version < 4 ? [response.errorCode] : response.coordinators.map(\.errorCode)
        }
        let count = version < 4 ? 1 : 2
        #expect(try codes(0) == Array(repeating: 0, count: count))
        guard version >= 1 else { return }
        #expect(try codes(1) == Array(repeating: 0, count: count))
        #expect(try codes(9) == Array(repeating: 42, count: count))
    }

    @Test(arguments: [Int8(0), 1])
    func `the first search creates the topic, and is told its leader`(type: Int8) throws {
        let world = try ApiWorld()
        let held = try world.begin(FindCoordinator.self, version: 3) { request in
            request.keyType = type
            request.key = "x"
        }
        #expect(held.answer == nil, "the topic is not there yet")
        world.settle()
        try world.proceed(held)
        #expect(held.answer?.nodeId == 1)
        #expect(held.answer?.errorMessage == "NONE", "as in Apache Kafka")
        let name = type == 0 ? "__consumer_offsets" : "__transaction_state"
        #expect(world.context.image.topics[name]?.partitions.count == 50)
    }

    @Test(arguments: [false, true])
    func `a search whose topic does not come in time is to be repeated`(isStopping: Bool) throws {
        let world = try ApiWorld()
        let held = try world.begin(FindCoordinator.self, version: 3) { $0.key = "x" }
        if isStopping { world.context.endsWaits = true } else { world.pass(milliseconds: 1000) }
        try world.proceed(held)
        #expect(held.answer?.errorCode == ErrorCode.coordinatorNotAvailable.rawValue)
    }
}
