import Testing

@testable import Deriving

@Suite struct MergeRuleTests {
    private let ignoring = ["strom.deletes": "ignore"]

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

    @Test func `a row may not grow beyond the largest message`() throws {
        let key = try MergedKey("partial", ["max.message.bytes": "2000"])
        let text = String(repeating: "x", count: 1200)
        try key.apply(#"{"a":"\#(text)"}"#)
        #expect(try key.flaw(of: Array(#"{"b":"\#(text)"}"#.utf8)) == .tooLarge)
    }
}
