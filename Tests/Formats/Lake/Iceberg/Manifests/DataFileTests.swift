import Bytes
import Configuration
import Parquet
import Syscalls
import Testing

@testable import Iceberg

struct DataFileTests {
    @Test
    func `files travel between brokers with every kind of partition value, also of earlier specs`()
        throws
    {
        let types: [ColumnType] = [
            .boolean, .decimal(precision: 20, scale: 2), .string, .date, .long,
        ]
        let fields = types.enumerated().map { Field(id: $0 + 1, name: "c-\($0)", type: $1) }
        var table = TableMetadata(id: .zero, location: "s3://b/t", topicId: .zero)
        table.evolve(
            fields: fields, lastFieldId: 5,
            partitionBy: fields.map { PartitionTerm(.identity, of: $0.name) })
        var file = DataFile(
            name: "a.parquet", specId: 0,
            partition: [.integer(1), .integer(-129), .bytes([97]), .integer(-3), nil], rowCount: 5,
            byteCount: 900, rowGroupOffsets: [4])
        file.columns = [
            DataFile.Column(id: 1, byteCount: 3),
            DataFile.Column(id: 3, valueCount: 5, nullCount: 1, lowerBound: [], upperBound: [98]),
        ]
        let spec = try PartitionSpec(json: table.spec.json, fields: fields)
        let bytes = DataFile.bytes(of: [file, file], spec: spec)
        #expect(try DataFile.files(in: bytes, spec: table.spec) == [file, file])
        #expect(throws: TableError.self) { try DataFile.files(in: bytes.dropLast(), spec: spec) }

        table.evolve(fields: fields, lastFieldId: 5, partitionBy: [.init(.month, of: "c-3")])
        let newer = DataFile(
            name: "b.parquet", specId: 1, partition: [.integer(7)], rowCount: 1, byteCount: 9)
        let known = table.knownSpecs
        let mixed = DataFile.bytes(of: [newer, file, newer], spec: table.spec, known: known)
        #expect(
            try DataFile.files(in: mixed, spec: table.spec, known: known) == [newer, file, newer])
    }

    @Test func `a name has the form that Hudi demands`() {
        let name = DataFile.name(id: .zero, instant: Timestamp(rawValue: 1_510_871_468_007))
        #expect(name == "00000000-0000-0000-0000-000000000000_0-0-0_20171116223108007.parquet")
    }
}
