import Administration
import Encoding
import Testing

@testable import HttpApi

@Suite struct BodyValueTests {
    private typealias Read = (BodyValue) throws -> Any?

    /// Reads each text as the member `m` of a body; an expected text that begins with `m` is an error.
    private func check(_ cases: [(Read, String, String)]) throws {
        for (read, text, expected) in cases {
            let body = BodyValue(try JSON.read(Array("{\"m\":\(text)}".utf8), numbers: .exact))
            let whole = expected.hasPrefix("m") ? "400 the member \(expected)" : expected
            #expect(outcome { try read(body["m"]) } == whole, "\(text.prefix(80))")
        }
    }

    @Test func `a value is never converted from another type`() throws {
        let id: Read = { try $0.id() }
        let noID = "m must be a whole number from 0 to 2147483647"
        try check([
            (id, "2147483647", "2147483647"), (id, "2147483648", noID), (id, "-1", noID),
            (id, "1.5", noID), (id, "\"1\"", noID), (id, "null", noID),
            ({ try $0.flag() }, "1", "m must be true or false"),
            ({ try $0.number() }, "1.5e3", "1500.0"),
            ({ try $0.number() }, "\"1\"", "m must be a number"),
            ({ try $0.number() }, "1e999", "m must be a number"),
            ({ try $0.name() }, "\"\"", "m must not be empty"),
            ({ try $0.word(["end", "time"]) }, "\"TIME\"", "time"),
            (
                { try $0.text() }, "\"\(String(repeating: "é", count: 16_001))\"",
                "m has more than 32000 bytes"
            ),
        ])
    }

    @Test func `a time that looks like seconds is refused`() throws {
        let time: Read = { try $0.time() }
        try check([
            (time, "0", "0"), (time, "1798000000000", "1798000000000"),
            (time, "1798000000", "m must be milliseconds since 1970, not seconds"),
        ])
    }

    @Test func `null differs from a missing member`() throws {
        try check([
            ({ try $0["a"].given?.text() }, "{}", "nil"),
            ({ try $0["a"].given?.text() }, #"{"a":null}"#, "m.a must be a string"),
            ({ try $0["a"].unlessNull?.text() }, #"{"a":null}"#, "nil"),
            ({ try $0["a"].unlessNull?.text() }, "{}", "m.a is missing; it must be a string"),
        ])
    }

    @Test func `a selection that is empty, repeated or misspelled is refused with its path`() throws
    {
        let topics: Read = { try $0.selections().map(\.topic).joined(separator: " ") }
        try check([
            (topics, #"[{"topic":"a"},{"topic":"b","partitions":[0,2]}]"#, "a b"),
            (topics, "[]", "m must be an array of 1 to 10000 items"),
            (topics, #"[{"topic":"a"},{"topic":"a"}]"#, "m has a topic twice"),
            (topics, #"[{"topic":"a"},7]"#, "m[1] must be an object"),
            (topics, #"[{"topic":"a","topic":"b"}]"#, "m[0].topic is given twice"),
            (topics, #"[{"topic":"a","partition":[0]}]"#, "m[0].partition is not known here"),
            (topics, #"[{"topic":"a","partitions":[1,1]}]"#, "m[0].partitions has a number twice"),
        ])
    }
}
