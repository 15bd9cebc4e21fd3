import SchemaCore
import SimulationCore

/// Seeded changes of one key, in all the spellings and versions that merging tells apart.
struct RecordedChanges {
    enum Format { case json, jsonSchema, avro }

    private typealias Field = (declaration: String, values: [[UInt8]])

    let format: Format
    let unwraps: Bool
    var random: SeededGenerator

    /// The placeholder is `??`.
    private static let texts: [[UInt8]] = [
        "a", "b", "??", "2024-01-01", "2024-01-01T00:30:00+01:00",
    ]
    .map { [UInt8(2 * $0.utf8.count)] + $0.utf8 }
    private static let maxInt: [UInt8] = [0xfe, 0xff, 0xff, 0xff, 0x0f]
    private static let decimal = "'logicalType':'decimal','precision':4,'scale':2"
    /// The second version renames, widens, reorders and adds fields, and the third lacks most.
    private static let records: [[Field]] = [
        [
            ("'name':'n','type':['null','int']", [[0], [2, 1], [2, 14], [2, 14], [2] + maxInt]),
            ("'name':'s','type':['string','null']", [[2]] + texts.map { [0] + $0 }),
            (
                "'name':'d','type':['null',{'type':'bytes',\(decimal)}]",
                [[0], [2, 2, 0x7f], [2, 2, 0x80], [2, 4, 0x13, 0x88]]
            ),
            ("'name':'i','type':'int','default':3", [[0], [5], [0xc8, 1]]),
        ],
        [
            ("'name':'i','type':['null','long'],'default':null", [[0], [2, 9]]),
            ("'name':'t','aliases':['s'],'type':['null','string']", [[0]] + texts.map { [2] + $0 }),
            (
                "'name':'n','type':['null','long']",
                [[0], [2, 3], [2, 0x80, 0x80, 0x80, 0x80, 0x20]]
            ),
            ("'name':'d','type':['null',{'type':'bytes',\(decimal)}]", [[0], [2, 2, 1]]),
            ("'name':'f','type':['null','float']", [[0], [0], [2, 0xcd, 0xcc, 0xcc, 0x3d]]),
        ],
        [
            ("'name':'n','type':'int'", [[2], [7]]),
            (
                "'name':'x','type':['null','double']",
                [[0], [0], [2, 0, 0, 0, 0, 0, 0, 0xf8, 0x3f]]
            ),
            (
                "'name':'y','type':{'type':'fixed','name':'Y','size':3,\(decimal)},'default':'\\u0000\\u0000\\u0001'",
                [[0, 0, 9], [0xff, 0xff, 0]]
            ),
        ],
    ]
    private static let numbers = [
        "1", "-7", "0.10", "2.5", "1e2", "9223372036854775807", "-0", "null",
    ]
    private static let others = [
        "'a'", "'\\u0062'", "'??'", "'2024-01-01'", "'2024-01-01T00:30:00+01:00'", "null", "true",
        "{ 'a': [1] }", "1e400",
    ]

    /// The type and the text of each version, whose ids begin at 1.
    var schemas: [(type: String, text: String)] {
        guard format == .avro else {
            let versions = [
                "'n':{'type':'number'},'s':{}", "'n':{'type':'number'},'s':{},'d':{},'i':{}",
            ]
            return (format == .json ? [] : versions).map {
                (
                    "JSON",
                    Self.quoted(
                        "{'properties':{\(unwraps ? "'after':{'properties':{\($0)}}" : $0)}}")
                )
            }
        }
        return Self.records.enumerated().map { version, fields in
            let list = fields.map { "{\($0.declaration)}" }.joined(separator: ",")
            let row = "{'type':'record','name':'R','fields':[\(list)]}"
            let event =
                "{'type':'record','name':'E','fields':[{'name':'before','type':['null',\(row)]},"
                + "{'name':'after','type':['null','R']},{'name':'op','type':'string'},"
                + "{'name':'\(version == 0 ? "at" : "lsn")','type':'\(version == 2 ? "int" : "long")'}]}"
            return ("AVRO", Self.quoted(unwraps ? event : row))
        }
    }

    private static func quoted(_ text: String) -> String {
        String(text.map { $0 == "'" ? "\"" : $0 })
    }

    mutating func engine() -> String {
        var calls: [String] = []
        for name in ["n", "s", "d", "i", "f", "x", "y"] where random.happens(0.5) {
            let functions =
                name == "s" ? ["min", "max", "first"] : ["sum", "sum", "min", "max", "first"]
            calls.append("\(random.pick(functions))(\(name))")
        }
        return calls.isEmpty || random.happens(0.2)
            ? "partial" : "aggregate:" + calls.joined(separator: ",")
    }

    mutating func headers() -> [String: String] {
        random.happens(0.75)
            ? [:] : ["strom.columns": random.pick(["n", "s,d", "n,i,s,d,f,x", "t", "i,z"])]
    }

    mutating func value() -> [UInt8]? {
        guard random.happens(0.9) else { return nil }
        let value = format == .avro && random.happens(0.98) ? avro() : json()
        return random.happens(0.96) ? value : random.pick([value + [0], value.dropLast()])
    }

    private mutating func avro() -> [UInt8] {
        let version = random.pick([0, 0, 0, 1, 1, 2])
        let row = Self.records[version].flatMap { random.pick($0.values) }
        let frame: [UInt8] = [0, 0, 0, 0, UInt8(version + 1)]
        guard unwraps else { return frame + row }
        let (before, after) = (
            random.pick([[0], [2] + row]), random.happens(0.95) ? [2] + row : [0]
        )
        return frame + before + after + [
            2, random.pick(Array("cuuuuuud".utf8)), random.pick([2, 4]),
        ]
    }

    private mutating func json() -> [UInt8] {
        let space = random.pick(["", " "])
        let members = (0..<random.pick([0, 1, 2, 3, 3, 4, 4, 40])).map { count in
            let name =
                count > 4
                ? "m\(count)" : random.pick(["n", "n", "\\u006e", "s", "s", "d", "i", "x"])
            let isNumber = random.happens(name == "s" ? 0.05 : 0.95)
            return "'\(name)':\(space)\(random.pick(isNumber ? Self.numbers : Self.others))"
        }
        var text = "{\(members.joined(separator: "," + space))}"
        if unwraps, random.happens(0.97) {
            let operation = random.pick(Array("cuuuuuud"))
            text =
                "{'before':\(random.pick(["null", text])),\(space)'after':\(text),'op':'\(operation)'}"
        }
        let hasSchema = format == .jsonSchema && random.happens(0.9)
        return (hasSchema ? [0, 0, 0, 0, random.pick([1, 2])] : []) + Self.quoted(text).utf8
    }
}
