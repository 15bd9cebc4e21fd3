import Administration
import KafkaClient
import KafkaProtocol
import RecordText
import Testing
import UserInput

@testable import Commands

struct KafkaFormatTests {
    private func text(_ properties: String...) throws -> String {
        let record = PrintedRecord(
            topic: "t", partition: 3,
            place: RecordPosition(
                offset: Offset(rawValue: 7), timestamp: 9, hasAppendTime: false,
                leaderEpoch: LeaderEpoch(rawValue: 2)),
            key: nil, value: [0, 0, 0, 0, 0, 0, 1, 2],
            headers: [("a", Array("b".utf8)), ("c", nil)])
        let format = try KafkaFormat(properties.compactMap { KeyValue(argument: $0) })
        return String(decoding: format.bytes(of: record), as: UTF8.self)
    }

    private let long = "value.deserializer=org.apache.kafka.common.serialization.LongDeserializer"

    @Test func `fields have the names and the order of Kafka's console consumer`() throws {
        let all = ["timestamp", "partition", "offset", "epoch", "headers", "key"].map {
            "print.\($0)=true"
        }
        let expected = "CreateTime:9\tPartition:3\tOffset:7\tEpoch:2\ta:b,c:null\tnull\t258\n"
        #expect(try text(all[0], all[1], all[2], all[3], all[4], all[5], long) == expected)
    }

    @Test func `separators can be set`() throws {
        let text = try text(
            "print.key=true", "key.separator=\\x7c", "null.literal=-", "line.separator=;", long)
        #expect(text == "-|258;")
        #expect(try self.text("print.value=false", "print.offset=TRUE") == "Offset:7\n")
    }

    @Test(arguments: ["print.nothing=true", "x=y", "value.deserializer=com.example.Mine"])
    func `an unknown property is an error`(property: String) {
        #expect(throws: InputError.self) { try text(property) }
    }
}
