import Parquet
import Spooling
import StorageSimulation
import Testing

@testable import LakeService

@Suite struct RowSpillBucketsTests {
    private let fields = [
        Field(id: 1, name: "number", type: .long, isRequired: true),
        Field(id: 2, name: "texts", type: .list(Field(id: 3, name: "element", type: .binary))),
        Field(id: 4, name: "flag", type: .boolean),
    ]

    private func append(_ number: Int, to rows: inout RowGroup) {
        rows.append(Int64(number), to: 0)
        if number % 4 == 0 { rows.appendNull(to: 1..<2, definition: number % 3) }
        for index in 0..<number % 4 {
            let text = [UInt8](repeating: 0, count: index * number % 9)
            unsafe rows.append(text.span.bytes, to: 1, repetition: min(index, 1))
        }
        if number % 5 == 0 {
            rows.appendNull(to: 2..<3)
        } else {
            rows.append(number % 5 < 3, to: 2)
        }
        rows.endRow()
    }

    @Test(arguments: [1, 1000, 1_000_000])
    func `each pile gives its rows back in order, whatever the memory`(limit: Int) throws {
        let spool = Spool(on: SimulatedDisk(seed: 1), name: "spool.tmp")
        let buckets = RowSpillBuckets(fields: fields, spool, maxHeldBytes: limit)
        for number in 0..<300 {
            append(number, to: &buckets.row)
            try buckets.add(to: number % 7)
            #expect(buckets.heldBytes < limit)
        }
        for bucket in 0..<7 {
            let found = try file { rows in while try buckets.move(from: bucket, to: &rows) {} }
            let expected = file { rows in
                for number in stride(from: bucket, to: 300, by: 7) { append(number, to: &rows) }
            }
            #expect(found == expected)
        }
        #expect(buckets.heldBytes == 0)
    }

    private func file(_ fill: (inout RowGroup) throws -> Void) rethrows -> [UInt8] {
        var rows = RowGroup(fields: fields)
        try fill(&rows)
        var writer = ParquetWriter(fields: fields)
        var body = SpooledFile()
        writer.write(&rows) { body.append($0) }
        return body.tail
    }
}
