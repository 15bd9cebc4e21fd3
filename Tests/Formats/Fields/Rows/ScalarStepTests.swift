import Avro
import Bytes
import Encoding
import Testing

@testable import Fields

@Suite struct ScalarStepTests {
    private static let numbers: [String] =
        [
            "0", "-0", "1", "127", "128", "-128", "-129", "16777217", "2147483648",
            "9223372036854775807", "100000005960464478",
        ]
        .flatMap { digits in ["", "e-2", "e-17", "e-45", "e30", ".50"].map { digits + $0 } }
    private static let texts: [String] = [
        "", "té", #"a\n\u00e9\ud83d\ude00"#, "1969-12-31", "1969-12-31T23:59:59.999Z",
        "2026-01-02T03:04:05.000001-02:30",
    ].map { "\"\($0)\"" }

    @Test(arguments: [
        (Column.Kind.boolean, #""boolean""#), (.long, #""int""#), (.long, #""long""#),
        (.float, #""float""#),
        (.double, #""double""#), (.string, #""string""#),
        (.date, #"{"type":"int","logicalType":"date"}"#),
        (.decimal, #"{"type":"bytes","logicalType":"decimal","precision":20,"scale":2}"#),
        (.timestamptz, #"{"type":"long","logicalType":"timestamp-millis"}"#),
    ])
    func `what a step takes has the bytes that the encoder of trees gives it`(
        kind: Column.Kind, type: String
    ) throws {
        let column = Column(id: 1, name: "c", kind: kind, digits: .init(precision: 20, scale: 2))
        for text in [type, #"["null",\#(type)]"#, #"[\#(type),"null"]"#] {
            let schema = try AvroSchema(parsing: text, references: [])
            let step = try #require(ScalarStep(column, as: schema.root, of: schema))
            var taken: [String] = []
            for value in Self.numbers + Self.texts + ["null", "true", "[]"] {
                let bytes = Array(value.utf8)
                let payload = ByteBuffer.collect {
                    if step.append(unsafe bytes.span.bytes, to: &$0) { taken.append(value) }
                }
                guard taken.last == value else { continue }
                #expect(
                    try AvroEncoder(schema).payload(
                        of: JSON.read(bytes, numbers: .exact), as: schema.root) == payload,
                    "\(value)")
            }
            #expect(taken.contains { $0 != "null" })
            #expect(taken.contains("null") == (text != type))
        }
    }
}
