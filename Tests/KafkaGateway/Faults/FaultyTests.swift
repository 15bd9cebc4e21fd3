import KafkaMessages
import KafkaProtocol
import Security
import ServiceApis
import Testing

@testable import GatewayFixtures
@testable import KafkaGateway

@Suite struct FaultyTests {
    private func add(
        _ api: String, _ kind: FaultKind, to world: ApiWorld, on connection: ConnectionInfo? = nil,
        _ fill: (inout ControlFaultsRequest) -> Void = { _ in }
    ) throws -> ErrorCode {
        world.context.table = .withServices.withFaults
        let response = try world.ask(ControlFaults.self, on: connection) { request in
            request.action = FaultAction.add.rawValue
            request.id = world.context.faults.reserveID(atLeast: 1)
            request.api = api
            request.kind = kind.rawValue
            fill(&request)
        }
        return ErrorCode(rawValue: response.errorCode)
    }

    @Test func `the table of production neither has the API nor looks for faults`() throws {
        let world = try ApiWorld()
        try world.create("t")
        #expect(try add("Produce", .loseRequest, to: world) { $0.times = -1 } == .none)
        #expect(throws: ApiWorld.Unanswered(isClosed: true)) {
            try world.produce(world.batch(["a"]), to: "t")
        }
        world.context.table = .withServices
        #expect(try world.produce(world.batch(["a"]), to: "t").baseOffset == 0)
        #expect(world.context.table.row(.controlFaults) == nil)
    }

    @Test func `faults change no version and no permission of an API`() throws {
        let table = ApiTable.withServices.withFaults
        #expect(table.rows.count == ApiTable.withServices.rows.count + 1)
        for row in ApiTable.withServices.rows {
            let faulty = try #require(table.row(row.key))
            #expect([faulty.versions, faulty.announced] == [row.versions, row.announced])
            #expect(faulty.permissions == row.permissions)
        }
    }

    @Test func `only who may alter the cluster adds a fault, and it hides no denial`() throws {
        let world = try ApiWorld.withAuthorizer()
        let user = world.login("a")
        for topic in ["open", "closed"] { try world.create(topic) }
        try world.allow("a", .write(.topic), on: "open")
        #expect(try add("Produce", .hold, to: world, on: user) == .clusterAuthorizationFailed)
        #expect(try add("Produce", .error, to: world) { $0.error = "REQUEST_TIMED_OUT" } == .none)
        let response = try world.ask(Produce.self, version: 9, on: user) { request in
            request.acks = -1
            request.timeoutMs = 1000
            request.topicData = ["open", "closed"].map { .init($0, 0, world.batch(["x"])) }
        }
        let codes = response.responses.map {
            ErrorCode(rawValue: $0.partitionResponses[0].errorCode)
        }
        #expect(codes == [.requestTimedOut, .topicAuthorizationFailed])
        #expect(try [world.end("open"), world.end("closed")] == [1, 0])
    }

    @Test func `a fetch of a session matches a topic that it does not name`() throws {
        let world = try ApiWorld()
        try world.create("t")
        let session = try world.ask(Fetch.self, version: 12) { request in
            request.sessionEpoch = 0
            request.topics = [.init("t", [(0, 0)])]
        }.sessionId
        #expect(try add("Fetch", .loseRequest, to: world) { $0.topic = "t" } == .none)
        #expect(throws: ApiWorld.Unanswered(isClosed: true)) {
            try world.ask(Fetch.self, version: 12) { request in
                request.sessionId = session
                request.sessionEpoch = 1
            }
        }
    }

    @Test func `a fault takes another request if its first has ended before the hit`() throws {
        let world = try ApiWorld()
        try world.create("t")
        #expect(try add("Produce", .hold, to: world) == .none)
        let begin = {
            try world.begin(Produce.self, version: 9) { request in
                request.acks = -1
                request.timeoutMs = 1000
                request.topicData = [.init("t", 0, world.batch(["x"]))]
            }
        }
        try begin().waiting?.abandon()
        let second = try begin()
        #expect(world.context.faults.list().faults.map(\.hits) == [0])
        world.settle()
        try world.proceed(second)
        #expect(second.answer == nil)
        #expect(world.context.faults.clear(nil).map(\.held) == [1])
        try world.proceed(second)
        #expect(second.answer?.responses[0].partitionResponses[0].baseOffset == 1)
    }
}
