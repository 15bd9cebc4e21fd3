import Avro
import Bytes
import Encoding
import Testing

@testable import Iceberg

struct AvroFileTests {
    private static func file(count: Int) -> [UInt8] {
        var writer = AvroFileWriter(schema: "string", marker: Uuid(high: 1, low: 2))
        for index in 0..<count {
            writer.append(.string(String(repeating: "x", count: 500) + "\(index)"))
        }
        return writer.finish()
    }

    private static func values(_ file: [UInt8]) throws -> [String] {
        var reader = try AvroFileReader(file, name: "f")
        var values: [String] = []
        while let value = try reader.next() {
            values.append(String((value.string ?? "").dropFirst(500)))
        }
        return values
    }

    @Test(arguments: [0, 1, 400]) func `values come back in their order, over several blocks`(
        count: Int
    ) throws {
        #expect(try Self.values(Self.file(count: count)) == (0..<count).map(String.init))
    }

    @Test func `a cut file is an error or has no value, and a changed byte never traps`() {
        let file = Self.file(count: 2)
        for end in file.indices {
            #expect((try? Self.values(Array(file[..<end]))) ?? [] == [])
            var changed = file
            changed[end] ^= 0x81
            _ = try? Self.values(changed)
        }
    }

    @Test func `a block does not expand beyond its limit`() {
        let packed = Deflate.compressed([UInt8](repeating: 0, count: 100_000))
        #expect(Deflate.expanded(packed, limit: 99_999) == nil)
        #expect(Deflate.expanded(packed, limit: 100_000)?.count == 100_000)
    }

    @Test func `items without bytes cannot fill the memory`() {
        let schema = AvroSchema(own: #"{"type":"array","items":"null"}"#)
        var position = 0
        #expect(throws: (any Error).self) {
            try schema.value(in: [0xfe, 0xff, 0xff, 0xff, 0x7f, 0], at: &position)
        }
    }
}
