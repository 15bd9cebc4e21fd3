import LakeColumns
import SchemaFormats
import Testing

struct PrimaryKeyResolverTests {
    private static let guid = SchemaIdentifier.guid(2)

    /// The keys of a table that has seen these schemas; 1 and 2 are versions of one record, and 3 is another.
    private func keys(
        _ identifiers: [SchemaIdentifier], mapping: Int = 2
    ) throws -> PrimaryKeyResolver {
        let subject = try SubjectFixture(
            .avro,
            [
                avroRecord(["id": "int"]),
                avroRecord(["id": "long", "shard": #""int","default":1"#]),
                avroRecord(["id": "int"], name: "Other"), avroRecord(["id": "long"], name: "Other"),
            ])
        var columns = TableColumns(mapping: mapping, isUpsert: true)
        for identifier in identifiers {
            try columns.evolve(for: SchemaUse(.key, identifier), by: subject)
        }
        return try PrimaryKeyResolver(
            of: #require(TableColumns(columns.json)), subject)
    }

    @Test func `the mark stays until a record has a second schema`() throws {
        #expect(try keys([.id(1), .id(3)]).mark == keys([]).mark)
        #expect(try keys([.id(1), .id(2)], mapping: 1).mark == keys([], mapping: 1).mark)
        #expect(try keys([.id(1), .id(2)]).mark != keys([.id(1), .id(2), Self.guid]).mark)
    }

    @Test func `a key is the same in each version, and differs from that of another record`() throws
    {
        let keys = try keys([.id(1), .id(2), Self.guid, .id(3), .id(4)])
        func identity(_ key: [UInt8], header: [UInt8]? = nil) -> [UInt8] {
            unsafe keys.identity(of: key.span.bytes, header: header)
        }
        let first = identity([0, 0, 0, 0, 1, 14])
        #expect(identity([0, 0, 0, 0, 2, 14, 2]) == first)
        #expect(identity([14, 2], header: SchemaFrame(Self.guid).bytes) == first)
        #expect(identity([0, 0, 0, 0, 2, 14, 4]) != first)
        #expect(identity([0, 0, 0, 0, 3, 14]) != first)
        #expect(identity([0, 0, 0, 0, 1, 14, 0]) == [0, 0, 0, 0, 1, 14, 0])
    }

    @Test func `spellings of JSON are one key`() throws {
        let keys = try keys([])
        let identities = [#"{"a":1,"b":2}"#, #"{"b": 2, "a": 1}"#].map { text in
            let key = Array(text.utf8)
            return unsafe keys.identity(of: key.span.bytes, header: nil)
        }
        #expect(identities[0] == identities[1])
    }
}
