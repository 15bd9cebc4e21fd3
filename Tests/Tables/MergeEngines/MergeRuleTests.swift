import KafkaProtocol
import SchemaCore
import SimulationCore
import Testing

@testable import MergeEngines

@Suite struct MergeRuleTests {
    private let ignoring = ["strom.deletes": "ignore"]

    private static let recorded: [(RecordedChanges.Format, Bool, String)] = [
        (.json, false, "8cff0365734bf891"), (.json, true, "3aae6738762516a6"),
        (.jsonSchema, false, "ac5d64d4e6f04441"), (.jsonSchema, true, "8ab0fd78f054e812"),
        (.avro, false, "aa717cf81d8ff11e"), (.avro, true, "ffc136b0660705a9"),
    ]

    /// Consumers get the stored bytes, so a digest may change only on purpose.
    @Test(arguments: recorded)
    func `seeded changes give the recorded bytes and errors`(
        format: RecordedChanges.Format, unwraps: Bool, digest: String
    ) throws {
        var changes = RecordedChanges(
            format: format, unwraps: unwraps, random: SeededGenerator(seed: 1))
        let settings = ["strom.lake.unwrap": "debezium", "strom.lake.unwrap.placeholder": "??"]
        var lines: [String] = []
        func shown(_ bytes: [UInt8]?) -> String {
            format == .avro
                ? "\(bytes ?? [])" : String(decoding: bytes ?? [], as: UTF8.self).debugDescription
        }
        for _ in 0..<30 {
            let engine = changes.engine()
            let key = try MergedKey(engine, unwraps ? settings : [:], schemas: changes.schemas)
            for _ in 0..<20 {
                let (value, headers) = (changes.value(), changes.headers())
                var line = "\(engine) \(headers) \(shown(value)): "
                do { try key.with(value, headers, key.rule.check) } catch {
                    line += "refused (\(error)), "
                }
                do {
                    line += try key.apply(bytes: value, headers) ? shown(key.row.value) : "ignored"
                } catch {
                    line += "\(error)"
                }
                lines.append(line + (key.rule.doubt ?? ""))
            }
        }
        let text = lines.joined(separator: "\n")
        #expect(String(MD5.hash(Array(text.utf8)) >> 64, radix: 16) == digest, "\(text)")
    }

    @Test func `last takes every change, and needs no old rows`() throws {
        let key = try MergedKey("last")
        #expect(try key.apply(all: ["a", "b", nil, nil]) == [true, true, true, true])
        #expect(!key.rule.needsOldRows)
    }

    @Test func `first keeps a row until it is deleted`() throws {
        let key = try MergedKey("first")
        #expect(try key.apply(all: ["a", "b", nil, "c", "d"]) == [true, false, true, true, false])
        #expect(key.json == "c")
    }

    @Test func `an event of Debezium can be a delete`() throws {
        let key = try MergedKey("first", ["strom.lake.unwrap": "debezium"])
        let events: [String?] = ["c", "u", "d", "c"].map { #"{"op":"\#($0)"}"# }
        #expect(try key.apply(all: events) == [true, false, true, true])
    }

    @Test func `versioned takes a change unless its version is lower or null`() throws {
        let key = try MergedKey("versioned:v")
        let changes: [String?] = [#"{"v":10}"#, #"{"v":9}"#, #"{"v":null}"#, #"{"v":10,"a":1}"#]
        #expect(try key.apply(all: changes) == [true, false, false, true])
        #expect(key.json == #"{"v":10,"a":1}"#)
    }

    @Test func `a delete makes versioned forget the version`() throws {
        let key = try MergedKey("versioned:v")
        #expect(try key.apply(all: [#"{"v":2}"#, nil, #"{"v":1}"#]) == [true, true, true])
    }

    @Test(arguments: ["2", #""b""#, #""2024-01-01T10:00:00Z""#])
    func `a table that remembers deletes ignores a late change, until the key is erased`(
        version: String
    ) throws {
        let key = try MergedKey("versioned:v", ["strom.merge.remember.deletes": "true"])
        let late = #"{"v":\#(["2": "1", #""b""#: #""a""#][version] ?? #""2024-01-01T09:00:00Z""#)}"#
        #expect(
            try key.apply(all: [#"{"v":\#(version)}"#, nil, nil, late]) == [
                true, true, true, false,
            ])
        try key.apply(nil, ["strom.erase": ""])
        #expect(try key.apply(late))
    }

    @Test(arguments: [
        (#""9""#, #""10""#), ("9", #""10""#), ("9.0", "1e1"),
        ("1704103200", #""2024-01-01T10:00:01Z""#),
        (#""2024-01-01 10:00:00""#, "1704103200001"),
        (#""2024-01-01T10:00:00Z""#, "1704103200000001"), (#""10""#, #""a""#),
    ])
    func `versions compare by their values`(older: String, newer: String) throws {
        let changes: [String?] = [older, newer, older].map { #"{"v":\#($0)}"# }
        #expect(try MergedKey("versioned:v").apply(all: changes) == [true, true, false])
    }

    @Test(arguments: ["v", "after.v"])
    func `an event has its version in after, and a delete in before`(path: String) throws {
        let key = try MergedKey("versioned:\(path)", ["strom.lake.unwrap": "debezium"])
        let events: [String?] = [("c", 5), ("u", 4), ("d", 4), ("d", 5), ("c", 1), ("d", 0)].map {
            op, v in
            op == "d"
                ? #"{"before":{"v":\#(v)},"after":null,"op":"d"}"#
                : #"{"after":{"v":\#(v)},"op":"\#(op)"}"#
        }
        #expect(try key.apply(all: events) == [true, false, false, true, true, true])
    }

    @Test func `a nested version that is a time is compared as one`() throws {
        let key = try MergedKey("versioned:source.at")
        let changes: [String?] = ["10:00:00+02:00", "09:00:00Z", "10:30:00+02:00"].map {
            #"{"source":{"at":"2024-01-01T\#($0)"}}"#
        }
        #expect(try key.apply(all: changes) == [true, true, false])
    }

    @Test func `versioned reads the version from Avro`() throws {
        let key = try MergedKey("versioned:n")
        for value in [avro(n: 2, s: "a"), avro(n: 3, s: "b"), avro(n: 1, s: "c")] {
            try key.apply(bytes: value)
        }
        #expect(key.row.value == avro(n: 3, s: "b"))
    }

    @Test func `a change without a comparable version is skipped`() throws {
        let key = try MergedKey("versioned:v")
        try key.apply(#"{"v":1}"#)
        #expect(try key.flaw(of: Array(#"{"a":1}"#.utf8)) == .noVersion)
        #expect(try key.flaw(of: Array(#"{"v":true}"#.utf8)) == .noVersion)
        #expect(try key.flaw(of: Array(#"{"v":"one"}"#.utf8)) == .mixedTypes)
    }

    @Test(arguments: ["last", "first", "versioned:v", "partial", "aggregate:sum(v)"])
    func `a delete removes the row`(engine: String) throws {
        let key = try MergedKey(engine)
        #expect(try key.apply(all: [#"{"v":1}"#, nil]) == [true, true])
        #expect(key.json == nil)
    }

    @Test(arguments: ["last", "first", "versioned:v", "partial", "aggregate:sum(v)"])
    func `a table that ignores deletes takes only one that erases`(engine: String) throws {
        let key = try MergedKey(engine, ignoring)
        #expect(try key.apply(all: [#"{"v":1}"#, nil]) == [true, false])
        #expect(key.json == #"{"v":1}"#)
        #expect(try key.apply(nil, ["strom.erase": ""]))
        #expect(key.json == nil)
    }

    @Test(arguments: ["last", "first", "versioned:v", "partial", "aggregate:sum(v)"])
    func `the tombstone of an expired row deletes only the row that it names`(engine: String) throws
    {
        let rule = try MergedKey(engine)
        var row = MergedRow(value: Array(#"{"v":1}"#.utf8))
        row.offset = Offset(rawValue: 7)
        func headers(after offset: Int, _ old: MergedRow) throws -> [String]? {
            let given = ["strom.expired": "true", "strom.if.offset": "\(offset)"]
            let outcome = try rule.with(nil, given) { try rule.rule.apply($0, to: old) }
            guard case .merged(let new, let headers) = outcome, new.value == nil else { return nil }
            return headers?.map(\.name)
        }
        #expect(try headers(after: 7, row) == ["strom.expired"])
        #expect(try headers(after: 6, row) == nil)
        #expect(try headers(after: -1, MergedRow()) == nil)
    }

    @Test(arguments: [
        ("bool_and", ["true", "null", "true"], "true"),
        ("bool_and", ["true", "false", "true"], "false"),
        ("bool_or", ["false", "false"], "false"), ("bool_or", ["false", "true", "false"], "true"),
        ("product", ["-3", "null", "9007199254740993"], "-27021597764222979"),
        ("product", ["3", "0.5", "1e1"], "15.0"),
    ])
    func `a function combines all values that are not null`(
        function: String, values: [String], result: String
    ) throws {
        let key = try MergedKey("aggregate:\(function)(v)")
        _ = try key.apply(all: values.map { #"{"v":\#($0)}"# })
        #expect(key.json == #"{"v":\#(result)}"#)
    }

    @Test(arguments: [
        ("bool_and", "1", "noBoolean"), ("bool_or", #""true""#, "noBoolean"),
        ("product", "true", "noFactor"), ("product", #""2""#, "noFactor"),
        ("sum", "true", "noNumber"), ("max", "true", "noOrder"),
    ])
    func `a function refuses a value of another type`(function: String, value: String, flaw: String)
        throws
    {
        let key = try MergedKey("aggregate:\(function)(v)")
        #expect(try key.flaw(of: Array(#"{"v":\#(value)}"#.utf8)).map { "\($0)" } == flaw)
    }

    @Test(arguments: ["10000000000000000000", "1e200"])
    func `a product that does not fit is not rounded`(factor: String) throws {
        let key = try MergedKey("aggregate:product(v)")
        try key.apply(#"{"v":\#(factor)}"#)
        #expect(try key.flaw(of: Array(#"{"v":\#(factor)}"#.utf8)) == .productOverflow)
    }

    @Test func `a row may not grow beyond the largest message`() throws {
        let key = try MergedKey("partial", ["max.message.bytes": "2000"])
        let text = String(repeating: "x", count: 1200)
        try key.apply(#"{"a":"\#(text)"}"#)
        #expect(try key.flaw(of: Array(#"{"b":"\#(text)"}"#.utf8)) == .tooLarge)
    }
}
