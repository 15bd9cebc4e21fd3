import Avro
import Bytes
import Encoding
import Fields
import SchemaCore
import Testing

@Suite struct WritePlanTests {
    private static let row = """
        {"type":"record","name":"R","fields":[{"name":"id","type":"long"},
        {"name":"n","aliases":["old"],"type":["int","null"],"default":7},
        {"name":"spot","type":["null",{"type":"record","name":"S","fields":[{"name":"x","type":"int"},{"name":"y","type":"int"}]}]}]}
        """
    private static let event = """
        {"type":"record","name":"E","fields":[{"name":"after","type":["null",\(row)]},{"name":"op","type":"string"},{"name":"at","type":"float"}]}
        """

    private func written(
        _ members: String, over payload: [UInt8]? = nil, unwraps: Bool = false,
        _ policy: WritePlan.Policy = .init()
    ) throws -> [UInt8] {
        let plan = try WritePlan(
            AvroSchema(parsing: unwraps ? Self.event : Self.row, references: []), unwraps: unwraps)
        var new = Row()
        var old = Row()
        var event = Row()
        if let payload { _ = try plan.split(unsafe payload.span.bytes, into: &old, event: &event) }
        new.removeAll(cells: plan.fields.count)
        try plan.set(
            #require(JSON(reading: Array(members.utf8))?.members), in: &new, over: old, policy)
        return try ByteBuffer.collect {
            try plan.encode(
                new, over: old, event: event, prefersDefaults: policy.prefersDefaults, into: &$0)
        }
    }

    @Test func `a field without a value is null, or has its default if that is preferred`() throws {
        #expect(try written(#"{"id":1}"#) == [2, 2, 0])
        #expect(try written(#"{"id":1}"#, .init(prefersDefaults: true)) == [2, 0, 14, 0])
        #expect(throws: WritePlan.noValue.inside(field: "id")) { try written("{}") }
    }

    @Test func `the other fields keep their bytes at any depth`() throws {
        // The id has a byte more than it needs.
        #expect(
            try written(#"{"old":2,"spot":{"y":5}}"#, over: [0x82, 0, 2, 2, 6, 8]) == [
                0x82, 0, 0, 4, 2, 6, 10,
            ])
        #expect(throws: WritePlan.extraBytes) { try written("{}", over: [2, 2, 0, 0]) }
    }

    @Test func `only a null may name a field that the record lacks`() throws {
        #expect(try written(#"{"id":1,"z":null}"#) == [2, 2, 0])
        #expect(throws: DataError.self) { try written(#"{"id":1,"z":1}"#) }
        #expect(throws: DataError.self) {
            try written(#"{"id":1,"z":null}"#, .init(ignoresUnknownNulls: false))
        }
    }

    @Test func `a new event is an update with zeros, and a given one keeps its fields`() throws {
        #expect(try written(#"{"id":1}"#, unwraps: true) == [2, 2, 2, 0, 2, 0x75, 0, 0, 0, 0])
        #expect(
            try written(#"{"id":1}"#, over: [0, 2, 0x64, 1, 2, 3, 4], unwraps: true) == [
                2, 2, 2, 0, 2, 0x64, 1, 2, 3, 4,
            ])
    }
}
