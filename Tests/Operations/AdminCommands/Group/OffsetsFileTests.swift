import Encoding
import Foundation
import KafkaClient
import Syscalls
import Testing

@testable import AdminCommands
@testable import Commands

struct OffsetsFileTests {
    /// Reads a file with this text.
    private func read(
        _ text: String, as encoding: String.Encoding = .utf8,
        by reader: (FilePath) throws -> [FileOffset] = { try OffsetsFile.csv($0) }
    ) throws -> [FileOffset] {
        let file = FileManager.default.temporaryDirectory.appending(path: "offsets-\(UUID())")
        try text.data(using: encoding)?.write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        return try reader(try #require(FilePath(argument: file.path)))
    }

    private let rows = [
        FileOffset(partition: PartitionName("orders", 0), offset: 12),
        FileOffset(partition: PartitionName("orders", 1), offset: 0),
    ]

    @Test(arguments: [
        "orders,0,12\norders,1,0\n", "topic,partition,offset\r\norders,0,12\r\n\r\norders,1,0",
        "sep=;\norders;0;12;\norders;1;0\n;;", "# saved today\norders,0,12\norders,1,0",
        "\"orders\"\t0\t12\n orders \t 1 \t 0",
    ])
    func `spreadsheets and Kafka's tools write the same file`(text: String) throws {
        #expect(try read(text) == rows)
        #expect(try read(text, as: .utf16) == rows)
    }

    @Test func `a file can name groups`() throws {
        let found = try read("\"a,b\",orders,0,12")
        #expect(found.map(\.group) == ["a,b"])
        #expect(found.map(\.partition) == [rows[0].partition])
    }

    @Test func `a wrong line is named`() {
        let error = #expect(throws: Failure.self) {
            try read("orders,0,12\norders,one,2")
        }
        #expect(error?.sentence.contains("line 2") == true)
        #expect(throws: Failure.self) { try read("orders,0,-1") }
    }

    @Test func `JSON has the format of kafka-delete-records`() throws {
        let text = """
            {"partitions": [{"topic": "orders", "partition": 0, "offset": 12},
              {"topic": "orders", "partition": 1, "offset": 0}], "version": 1}
            """
        let found = try read(text) { try OffsetsFile.json($0) }
        #expect(found == rows)
        let twice = text.replacing("\"partition\": 1", with: "\"partition\": 0")
        for wrong in [twice, "{}", "[]", text.replacing("\"version\": 1", with: "\"version\": 2")] {
            #expect(throws: Failure.self) { try read(wrong) { try OffsetsFile.json($0) } }
        }
    }
}
