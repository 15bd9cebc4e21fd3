import Bytes
import KafkaMessages
import KafkaProtocol
import StorageSimulation
import Syscalls
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct BatchesAwaitingSchemasTests {
    private typealias Part = ProduceResponse.Responses.PartitionResponses

    /// The number 1 by the schema with id 1, and the same by another.
    private let good = "\0\0\0\0\u{1}\u{2}"
    private let unknown = "\0\0\0\0\u{2}\u{2}"

    private func world(payloads: Bool = false) throws -> ApiWorld {
        let world = try ApiWorld()
        try world.create("_schemas", configs: ["cleanup.policy": "compact"])
        try world.create("plain")
        try world.create(
            "t",
            configs: [
                "confluent.value.schema.validation": "true",
                "strom.payload.validation": "\(payloads)",
            ])
        try register(in: world)
        return world
    }

    private func register(id: Int = 1, isDeleted: Bool = false, in world: ApiWorld) throws {
        let key = #"{"keytype":"SCHEMA","subject":"t-value","version":\#(id),"magic":1}"#
        let value = #"{"id":\#(id),"schema":"\"int\"","deleted":\#(isDeleted)}"#
        var builder = RecordBatchBuilder()
        builder.append(timestamp: 0, key: Array(key.utf8), value: Array(value.utf8))
        let batch = builder.finish()
        let bytes: [UInt8] = unsafe batch.bytes.withUnsafeBytes { unsafe Array($0) }
        try #require(try world.produce(bytes, to: "_schemas").errorCode == 0)
    }

    private func begin(
        _ batches: [(topic: String, values: [String])], acks: Int16 = 1, version: Int16 = 12,
        in world: ApiWorld
    ) throws -> ApiWorld.Held<ProduceResponse> {
        try world.begin(Produce.self, version: version) { request in
            request.acks = acks
            request.timeoutMs = 60_000
            request.topicData = batches.map { .init($0.topic, 0, world.batch($0.values)) }
        }
    }

    private func end(_ held: ApiWorld.Held<ProduceResponse>, in world: ApiWorld) throws -> [Part] {
        world.runServices()
        for _ in 0..<2 where held.answer == nil {
            try world.proceed(held)
            world.settle()
        }
        return try #require(held.answer).responses.map { $0.partitionResponses[0] }
    }

    private func produce(_ values: [String], version: Int16 = 12, in world: ApiWorld) throws -> Part
    {
        try end(begin([("t", values)], acks: -1, version: version, in: world), in: world)[0]
    }

    @Test func `only the first batch of a schema waits, and nothing overtakes it`() throws {
        let world = try world()
        _ = try produce([good], in: world)
        #expect(try begin([("t", [good])], in: world).answer != nil)
        try register(id: 2, in: world)
        let held = try begin([("t", [unknown]), ("plain", ["a"]), ("t", [good])], in: world)
        #expect(held.waiting?.allowsPipelining == false)
        #expect(try world.end("plain") == 1)
        #expect(try world.end("t") == 2)
        #expect(try end(held, in: world).map(\.baseOffset) == [2, 0, 3])
    }

    @Test(arguments: [false, true], [3, 12] as [Int16])
    func `a refusal names each bad record, and nothing is appended`(payloads: Bool, version: Int16)
        throws
    {
        let world = try world(payloads: payloads)
        let part = try produce([good, "text", unknown, good + "!"], version: version, in: world)
        #expect(part.errorCode == ErrorCode.invalidRecord.rawValue)
        #expect(try world.end("t") == 0)
        let named: [Int32] = version < 8 ? [] : payloads ? [1, 2, 3] : [1, 2]
        #expect(part.recordErrors.map(\.batchIndex) == named)
        #expect(version < 8 || part.errorMessage?.hasPrefix("Record 1 of the batch") == true)
    }

    @Test func `a deleted version passes no more once the broker has read that`() throws {
        let world = try world()
        #expect(try produce([good], in: world).errorCode == 0)
        try register(isDeleted: true, in: world)
        _ = try produce([unknown], in: world)
        #expect(try produce([good], in: world).errorCode == ErrorCode.invalidRecord.rawValue)
    }

    @Test func `a registry that cannot answer has the batch sent again`() throws {
        let world = try world()
        world.settle()
        world.disk.corrupt("_schemas-0/00000000000000000000.log") { $0[70] ^= 1 }
        let part = try produce([good], in: world)
        #expect(part.errorCode == ErrorCode.notEnoughReplicas.rawValue)
        #expect(part.errorMessage?.hasPrefix("The schema registry cannot answer") == true)
    }

    @Test func `so does a verdict that comes too late`() throws {
        let world = try world()
        let held = try begin([("t", [good])], in: world)
        world.context.now = try #require(held.waiting).deadline
        try world.proceed(held)
        #expect(try end(held, in: world)[0].errorCode == ErrorCode.notEnoughReplicas.rawValue)
        #expect(try world.end("t") == 0)
    }

    @Test(arguments: [true, false])
    func `with acks 0 nothing is sent, and a refusal ends the connection`(passes: Bool) throws {
        let world = try world()
        let held = try begin([("t", [passes ? good : unknown])], acks: 0, in: world)
        world.runServices()
        let reply = held.waiting?.finish(in: world.context)
        #expect(reply?.byteCount == 0)
        #expect(try #require(reply).end == (passes ? nil : .refusedRecords))
    }
}
