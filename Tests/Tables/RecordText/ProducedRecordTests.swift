import Encoding
import KafkaClient
import KafkaProtocol
import Testing
import UserInput

@testable import RecordText

struct ProducedRecordTests {
    @Test func `a record that was printed as JSON is read back`() throws {
        let printed = PrintedRecord(
            topic: "t", partition: 3,
            place: RecordPosition(
                offset: Offset(rawValue: 7), timestamp: 9, hasAppendTime: false, leaderEpoch: .none),
            key: [0xff, 0x00, 0x80, 0x01], value: Array("käse \"😀\"\n\u{1}".utf8),
            headers: [("a", [0xfe]), ("b", nil), ("a", [])])
        let record = try #require(ProducedRecord(printed.jsonLine()))
        #expect(record.topic == "t")
        #expect(record.partition == 3)
        #expect(record.timestamp == 9)
        #expect(record.key == printed.key)
        #expect(record.value == printed.value)
        #expect(record.headers.map(\.name) == ["a", "b", "a"])
        #expect(record.headers.map(\.value) == [[0xfe], nil, []])
    }

    @Test(arguments: [
        "", "text", "{}", #"{"key":"a","value":"b"}"#, #"{"id":1}"#,
        #"{"topic":"t","partition":0,"offset":1,"timestamp":1,"key":1,"value":"v","headers":[]}"#,
        #"{"topic":"t","partition":0,"offset":1,"timestamp":1,"key":null,"value64":"a","headers":[]}"#,
    ])
    func `any other line is text, also other JSON`(line: String) {
        #expect(ProducedRecord(Array(line.utf8)) == nil)
    }

    @Test func `an edited line needs only a value, and may have other fields`() throws {
        let line = #" {"note":1,"value64":"/w==","key":"k","headers":[{"name":"h"}],"topic":null}"#
        let record = try ProducedRecord(edited: JSON(reading: Array(line.utf8)) ?? .null)
        #expect(record.key == Array("k".utf8))
        #expect(record.value == [0xff])
        #expect(record.headers.map(\.name) == ["h"])
        #expect(record.unknownField == "note")
        #expect(record.topic == nil)
        #expect(record.partition == nil)
        #expect(record.timestamp == nil)
        #expect(
            try ProducedRecord(edited: JSON(reading: Array(#"{"value":null}"#.utf8)) ?? .null).value
                == nil)
    }

    @Test(arguments: [
        ("text", "no JSON object"), ("[]", "no JSON object"), ("{", "no JSON object"),
        (#"{"key":"k"}"#, "value is missing"), (#"{"value":{"a":1}}"#, "value is not text"),
        (#"{"value64":"a"}"#, "value64 is not base64"),
        (#"{"value":"a","value64":"/w=="}"#, "both set"),
        (#"{"value":"a","timestamp":"now"}"#, "timestamp is not a whole number"),
        (#"{"value":"a","headers":{"h":"v"}}"#, "headers is not a list"),
        (#"{"value":"a","headers":[{"key":"h"}]}"#, "no field name"),
    ])
    func `an edited line that is no record names its mistake`(line: String, reason: String) {
        let error = #expect(throws: InputError.self) {
            try ProducedRecord(edited: JSON(reading: Array(line.utf8)) ?? .null)
        }
        #expect(error.map { "\($0)".contains(reason) } == true)
    }

    @Test(arguments: [
        (#"{"key":"a","value":"b"}"#, true), (#"{"value":"b"}"#, true), ("{", true),
        (#"{"key":"a","headers":[],"note":1}"#, true), (#"{"id":1,"value":2}"#, false),
        (#"{"topic":"a","timestamp":1}"#, false), ("{}", false), ("text", false),
    ])
    func `fields of a record tell an edited line from other JSON`(line: String, isEdited: Bool) {
        #expect(ProducedRecord.resembles(Array(line.utf8)) == isEdited)
    }
}
