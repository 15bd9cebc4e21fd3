import Bytes
import Filtering
import KafkaClient
import KafkaProtocol
import RecordText
import Testing

/// Calls `body` with a decoder, and with a record that has this value.
func withRecord<Answer>(
    _ value: some Sequence<UInt8>, filter: Filter? = nil, fields: FieldList? = nil,
    _ body: (MaskingDecoder, borrowing Record, RecordPosition) throws -> Answer
) throws -> Answer? {
    var options = MaskingDecoder.Options()
    options.filter = filter
    options.fields = fields
    let decoder = MaskingDecoder(options, ReservedMemory { _ in })
    let place = RecordPosition(
        offset: Offset(rawValue: .max), timestamp: -1, hasAppendTime: false, leaderEpoch: .none)
    var builder = RecordBatchBuilder()
    builder.append(timestamp: 0, key: nil, value: Array(value))
    let buffer = builder.finish()
    var answer: Result<Answer, any Error>?
    try RecordBatch(atFrontOf: buffer.bytes).forEachRecord { record in
        answer = Result { try body(decoder, record, place) }
        return true
    }
    return try answer?.get()
}

struct FilterTests {
    @Test(arguments: [
        ("a = 9007199254740993", #"{"a":"9007199254740993"}"#, #"{"a":9007199254740992}"#),
        ("a = 1.10", #"{"a":0.011e2}"#, #"{"a":1.1000000000000000001}"#),
        ("a < -2", #"{"a":-1e99999999999999999999}"#, #"{"a":-1.5}"#),
        ("a = 1", #"{"a":2,"\u0061":1}"#, #"{"a":1,"a":2}"#),
        ("a = 1", #" {"a" : 1} "#, #"{"a":1,"b":}"#),
        ("a[*][0] = 1", #"{"a":[[2,3],[],{},[1]]}"#, #"{"a":[[2,1]]}"#),
        ("a.address1 = 1", #"{"a":{"address1":1}}"#, #"{"a":{"address2":1,"address":1}}"#),
        ("a != 1", "text", #"{"a":1}"#),
        ("a is null", #"{"a":null}"#, #"{"a":"null"}"#),
        ("a[*].b in (1, 'x')", #"{"a":[1,{"b":"x"}]}"#, #"{"a":{"b":"x"}}"#),
        (#"value like '_\%%'"#, "ü%\n", "üx"),
        ("not (a in (1, 2) or b like 'x') and b like 'y'", #"{"b":"y"}"#, #"{"a":2,"b":"y"}"#),
        ("a = 1 or b = 1 and c = 1", #"{"a":1}"#, #"{"b":1}"#),
        (
            "offset = 9223372036854775807 and timestamp = -1 and `offset` = 1", #"{"offset":1}"#,
            "{}"
        ),
    ])
    func `a filter tells two values apart`(text: String, passing: String, failing: String) throws {
        let filter = try Filter(text) { _ in nil }
        let verdicts = try [passing, failing].map {
            try withRecord($0.utf8, filter: filter) { try $0.passes($1, at: $2, in: 3) }
        }
        #expect(verdicts == [true, false])
    }

    @Test func `a filter has limits on its bytes and its listed constants`() {
        let long = #expect(throws: FilterError.self) {
            _ = try Filter(String(repeating: " ", count: (1 << 20) + 1)) { _ in nil }
        }
        #expect(long?.reason == "the limit is 1048576 bytes")
        let many = #expect(throws: FilterError.self) {
            _ = try Filter("a in (\(String(repeating: "1,", count: 50_000))1)") { _ in nil }
        }
        #expect(many?.reason == "the lists of a filter have at most 50000 constants")
    }

    @Test func `a list finds what one of its constants finds`() throws {
        let zeros = String(repeating: "0", count: 45)
        let constants = [
            "0", "-0.0", "5", "5.0", "50e-1", "-5", "5.\(zeros)", "5\(zeros)", "5e45",
            "5\(zeros)1", "5\(zeros)2", "18446744073709551616", "1e19", "0.1", "'5'", "'5.0'", "''",
            "'tea'", "'more than eight'", "true", "'2026-12-01T10:00Z'",
        ]
        let values = constants.map { #"{"a": \#($0.replacing("'", with: "\"")), "b": 7}"# }
        let others = (100..<200).map { "\($0)" }.joined(separator: ",")
        func verdicts(_ text: String) throws -> [Bool?] {
            let filter = try Filter(text) { _ in nil }
            return try values.map {
                try withRecord($0.utf8, filter: filter) { try $0.passes($1, at: $2, in: 3) }
            }
        }
        for constant in constants {
            let single = try verdicts("a = \(constant)")
            #expect(single.contains(true))
            #expect(try verdicts("a in (\(others), \(constant))") == single)
            #expect(try verdicts("a in ('x', \(constant)) or b in (5, 'tea')") == single)
        }
    }

    @Test(arguments: [
        ("a", 2), ("ü = DE", 5), ("a = 'x", 5), ("(a = 1", 7), ("a = 1 b", 7),
        ("a = 1 and and", 11),
        ("a[-1] = 1", 3), ("a matches '('", 11), ("headers = 1", 1), ("timestamp > 'x'", 13),
        (String(repeating: "(", count: 4000), 34),
        ("a = '\(String(repeating: "x", count: 4097))'", 5),
        (String(repeating: "a=1 or ", count: 65), 449),
    ])
    func `a mistake has its position`(text: String, position: Int) {
        let error = #expect(throws: FilterError.self) { _ = try Filter(text) { _ in nil } }
        #expect(error?.position == position)
    }

    @Test func `a large pattern is not run on a large value`() throws {
        let filter = try Filter("value matches 'a.{1000}b'") { _ in nil }
        #expect(throws: Filter.TooCostly.self) {
            try withRecord(String(repeating: "x", count: 1 << 20).utf8, filter: filter) {
                try $0.passes($1, at: $2, in: 3)
            }
        }
    }
}
