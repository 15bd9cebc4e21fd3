import Testing

@testable import MergeEngines

@Suite struct FieldMergerTests {
    @Test func `partial takes the members that are not null`() throws {
        let key = try MergedKey("partial")
        try key.apply(#"{"a":1,"b":2}"#)
        try key.apply(#"{"a":[4],"b":null,"c":3}"#)
        #expect(key.json == #"{"a":[4],"b":2,"c":3}"#)
    }

    @Test func `the members of a wide row keep their order`() throws {
        func object(_ numbers: some Sequence<Int>, _ value: (Int) -> Int) -> String {
            "{" + numbers.map { #""m\#($0)":\#(value($0))"# }.joined(separator: ",") + "}"
        }
        let key = try MergedKey("aggregate:sum(m150),sum(m200)")
        try key.apply(object(0..<200) { _ in 1 })
        try key.apply(object((100..<201).reversed() + [200]) { _ in 2 })
        #expect(key.json == object(0..<201) { [150: 3, 200: 4][$0] ?? ($0 < 100 ? 1 : 2) })
    }

    @Test func `a change with columns sets only those, also to null`() throws {
        let key = try MergedKey("partial")
        try key.apply(#"{"a":1,"b":2,"c":3}"#)
        try key.apply(#"{"a":7,"b":null,"c":9}"#, ["strom.columns": "b,c"])
        #expect(key.json == #"{"a":1,"b":null,"c":9}"#)
    }

    @Test func `a delete with columns clears them, and creates no row`() throws {
        let key = try MergedKey("aggregate:sum(a)")
        #expect(try !key.apply(nil, ["strom.columns": "a"]))
        try key.apply(#"{"a":1,"b":2}"#)
        try key.apply(nil, ["strom.columns": "a"])
        #expect(key.json == #"{"a":null,"b":2}"#)
    }

    @Test func `a delete with columns removes a row of which only the key would remain`() throws {
        let key = try MergedKey("partial")
        try key.apply(#"{"id":1,"a":1,"b":2,"c":null}"#)
        try key.apply(nil, ["strom.columns": "a"])
        #expect(key.json == #"{"id":1,"a":null,"b":2}"#)
        #expect(try key.apply(nil, ["strom.columns": "b"]))
        #expect(key.json == nil)
    }

    @Test func `the row of an event is merged, without its placeholders`() throws {
        let key = try MergedKey("aggregate:sum(n)", ["strom.lake.unwrap": "debezium"])
        try key.apply(#"{"before":null,"after":{"n":1,"text":"long"},"op":"c"}"#)
        try key.apply(
            #"{"before":{"n":9},"after":{"n":2,"text":"__debezium_unavailable_value"},"op":"u"}"#)
        #expect(key.json == #"{"before":null,"after":{"n":3,"text":"long"},"op":"u"}"#)
        try key.apply(#"{"before":{"n":2},"after":null,"op":"d"}"#)
        try key.apply(#"{"after":{"n":5},"op":"c"}"#)
        #expect(key.json == #"{"after":{"n":5},"op":"c"}"#)
        #expect(try key.flaw(of: Array(#"{"n":1}"#.utf8)) == .noEvent)
    }

    @Test(arguments: [
        #""ab""#, #""YWI=""#, #"["ab"]"#, "[97, 98]", "[97.0,98.0]", #"{"ab":"ab"}"#,
        #""{\"ab\":\"ab\"}""#,
    ])
    func `each variant of the placeholder leaves its field alone`(variant: String) throws {
        let key = try MergedKey(
            "partial",
            ["strom.lake.unwrap": "debezium", "strom.lake.unwrap.placeholder": "hex:6162"])
        try key.apply(#"{"after":{"kept":[1],"changed":1},"op":"c"}"#)
        try key.apply(#"{"after":{"kept":\#(variant),"changed":["ab","c"]},"op":"u"}"#)
        #expect(key.json == #"{"after":{"kept":[1],"changed":["ab","c"]},"op":"u"}"#)
    }

    @Test func `a row may have the members schema and payload`() throws {
        #expect(try MergedKey("partial").apply(#"{"schema":"v1","payload":"x"}"#))
    }

    @Test func `a version with several points is a text`() throws {
        let key = try MergedKey("versioned:v")
        #expect(
            try key.apply(all: [#"{"v":"2.9.1"}"#, #"{"v":"3.0.0.1"}"#, #"{"v":"2.95.0"}"#]) == [
                true, true, false,
            ])
    }

    @Test func `aggregate applies each function, and takes the other members`() throws {
        let key = try MergedKey("aggregate:sum(n),min(lo),max(hi),first(f)")
        try key.apply(#"{"n":0.1,"lo":5,"hi":5,"f":"a","o":1}"#)
        try key.apply(#"{"n":0.2,"lo":3,"hi":3,"f":"b","o":2}"#)
        #expect(key.json == #"{"n":0.3,"lo":3,"hi":5,"f":"a","o":2}"#)
    }

    @Test(arguments: [("9.50", "10.25"), ("-10", "-9"), ("9", "1a"), ("1a", "9a")])
    func `numbers in quotation marks sort by value, and before other texts`(
        low: String, high: String
    ) throws {
        for texts in [[low, high], [high, low]] {
            let key = try MergedKey("aggregate:min(lo),max(hi)")
            for text in texts { try key.apply(#"{"lo":"\#(text)","hi":"\#(text)"}"#) }
            #expect(key.json == #"{"lo":"\#(low)","hi":"\#(high)"}"#)
        }
    }

    @Test func `a null in a named column leaves an aggregate as it is`() throws {
        let key = try MergedKey("aggregate:sum(n)")
        try key.apply(#"{"n":1}"#)
        try key.apply(#"{"n":null}"#, ["strom.columns": "n"])
        #expect(key.json == #"{"n":1}"#)
    }

    @Test func `JSON that cannot be merged is skipped with its flaw`() throws {
        let key = try MergedKey("aggregate:sum(n),min(lo)")
        try key.apply(#"{"n":1e308,"lo":1}"#)
        let cases: [(String, MergeFlaw)] = [
            ("[1]", .noObject), (#"{"schema":{},"payload":{}}"#, .connectJSON),
            (#"{"n":"one"}"#, .noNumber), (#"{"n":1e308}"#, .overflow),
            (#"{"lo":true}"#, .noOrder), (#"{"lo":"one"}"#, .mixedTypes),
        ]
        for (change, flaw) in cases { #expect(try key.flaw(of: Array(change.utf8)) == flaw) }
    }

    @Test func `a function of a misspelt member is in doubt until a row has it`() throws {
        let key = try MergedKey("aggregate:sum(visits)")
        try key.apply(#"{"visit":1}"#)
        #expect(key.rule.doubt != nil)
        try key.apply(#"{"visits":1}"#)
        #expect(key.rule.doubt == nil)
    }

    @Test func `partial takes the Avro fields that are not null, or the named ones`() throws {
        let key = try MergedKey("partial")
        try key.apply(bytes: avro(n: 1))
        try key.apply(bytes: avro(s: "a"))
        #expect(key.row.value == avro(n: 1, s: "a"))
        try key.apply(bytes: avro(n: 7), ["strom.columns": "s"])
        #expect(key.row.value == avro(n: 1))
    }

    @Test func `aggregate applies its functions to Avro fields`() throws {
        let key = try MergedKey("aggregate:sum(n),max(s)")
        for value in [avro(n: 1, s: "b"), avro(s: "a"), avro(n: 2)] { try key.apply(bytes: value) }
        #expect(key.row.value == avro(n: 3, s: "b"))
    }

    @Test func `a row gets the version of the schema that loses no value`() throws {
        let key = try MergedKey("partial")
        for value in [avro(n: 1), avro(x: 5), avro(s: "a")] { try key.apply(bytes: value) }
        #expect(key.row.value == avro(n: 1, s: "a", x: 5))
    }

    @Test func `Avro that cannot be merged is skipped with its flaw`() throws {
        let key = try MergedKey("partial")
        try key.apply(bytes: avro(n: 1))
        #expect(try key.flaw(of: avro(n: 2) + [0]) == .extraBytes)
        #expect(try key.flaw(of: avro(n: 2), ["strom.columns": "zip"]) == .unknownColumn)
        #expect(try key.flaw(of: Array(#"{"n":2}"#.utf8)) == .mixedFormats)
        #expect(try key.flaw(of: [0, 0, 0, 0, 9, 0, 0]) == .unusableSchema)
        #expect(try MergedKey("aggregate:sum(m)").flaw(of: avro(n: 1)) == .unknownField)
        #expect(try MergedKey("aggregate:sum(s)").flaw(of: avro(s: "a")) == .noNumber)
    }

    @Test func `an unknown schema is no flaw until the registry has caught up`() throws {
        let key = try MergedKey("partial")
        key.rule.expireSchemas()
        #expect(throws: ValueSchemas.Outdated.self) { try key.apply(bytes: [0, 0, 0, 0, 9, 0, 0]) }
    }
}
