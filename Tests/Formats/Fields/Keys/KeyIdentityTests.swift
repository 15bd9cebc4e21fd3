import Fields
import SchemaCore
import SchemaFormats
import Testing

@Suite struct KeyIdentityTests {
    private func identity(_ payload: [UInt8], version: Int, of texts: [String], _ type: SchemaType)
        throws -> String
    {
        let versions = try texts.map { try type.parse($0, references: []) }
        let keys = try KeyIdentity(
            versions[version], message: [0], lineage: Lineage(versions: versions, own: version))
        var identity: [UInt8] = []
        try unsafe keys.append(payload.span.bytes, to: &identity)
        return String(decoding: identity, as: UTF8.self)
    }

    @Test(
        arguments: [
            (0, [2], #"{"a":1}"#), (1, [2, 2, 10], #"{"a":1}"#), (2, [2, 10, 2], #"{"a":1}"#),
            (1, [2, 0], #"{"a":1,"z":null}"#), (2, [2, 12, 2], #"{"a":1,"z":6}"#),
        ] as [(Int, [UInt8], String)])
    func `a field of Avro has its first name, and only its first default is left out`(
        version: Int, payload: [UInt8], wanted: String
    ) throws {
        let texts = [
            #"{"name":"a","type":"int"}"#,
            #"{"name":"b","aliases":["a"],"type":"int"},{"name":"z","type":["null","int"],"default":5}"#,
            #"{"name":"z","type":["null","int"],"default":6},{"name":"c","aliases":["b"],"type":"long"}"#,
        ].map { #"{"type":"record","name":"K","fields":[\#($0)]}"# }
        #expect(try identity(payload, version: version, of: texts, .avro) == wanted)
    }

    @Test(
        arguments: [
            ([2, 2, 97, 2, 4], #"{"a":1,"b":"a","c":2}"#), ([2, 2, 97, 0], #"{"a":1,"b":"a"}"#),
            ([2, 2, 34, 2, 4], #"{"a":1,"b":"\"","c":2}"#),
            ([2, 2, 127, 2, 4], #"{"a":1,"b":"\u007f","c":2}"#),
        ] as [([UInt8], String)])
    func `a key whose fields are in order has the same identity as any other`(
        payload: [UInt8], wanted: String
    ) throws {
        let fields =
            #"{"name":"a","type":"int"},{"name":"b","type":"string"},{"name":"c","type":["null","long"]}"#
        let text = #"{"type":"record","name":"K","fields":[\#(fields)]}"#
        #expect(try identity(payload, version: 0, of: [text], .avro) == wanted)
    }

    @Test(
        arguments: [
            (#""long""#, true), (#"["null","string"]"#, true), (#"["int","long"]"#, false),
            (#""double""#, false),
            (#"{"type":"map","values":"int"}"#, false),
            (#"["null",{"type":"array","items":"int"}]"#, false),
            (#"{"type":"bytes","logicalType":"decimal","precision":4}"#, false),
            (#"["null","K"]"#, false),
        ])
    func `only a schema with one encoding for each value is exact`(type: String, isExact: Bool)
        throws
    {
        let text = #"{"type":"record","name":"K","fields":[{"name":"a","type":\#(type)}]}"#
        let identity = try KeyIdentity(
            SchemaType.avro.parse(text, references: []), message: [], lineage: nil)
        #expect(identity.isExact == isExact)
    }

    @Test func `an ordinary key in JSON has the identity that a tree gives it`() {
        let members = [
            #""a":1"#, #""a":"1""#, #""": 0"#, #""a!":"/""#, #""B" :"~""#, #""é":2"#, #""c":-0"#,
        ]
        for first in members {
            for second in members {
                // A blank in front takes it past the shortcut.
                let key = Array("{\(first), \(second)}".utf8)
                let found = [key, [0x20] + key].map {
                    unsafe KeyIdentity.bytes(ofJSON: $0.span.bytes)
                }
                #expect(found[0] == found[1])
            }
        }
    }

    @Test(arguments: [(0, [8, 1]), (1, [8, 1]), (1, [16, 0, 8, 1])] as [(Int, [UInt8])])
    func `a field of Protobuf may be renamed and widened, and a zero is left out`(
        version: Int, payload: [UInt8]
    ) throws {
        let texts = ["int32 a = 1;", "int64 b = 1; int32 z = 2;"].map {
            #"syntax = "proto3"; message K { \#($0) }"#
        }
        #expect(try identity(payload, version: version, of: texts, .protobuf) == #"{"a":1}"#)
    }

    @Test(
        arguments: [
            (#" { "b": [null], "c": null, "a": "\u0041" }"#, #"{"a":"A","b":[null]}"#),
            (
                #"{"b": "x y", "ab": 0, "a": 123456789012345678901234567890}"#,
                #"{"a":123456789012345678901234567890,"ab":0,"b":"x y"}"#
            ),
            (#"{"a":1,"b":null}"#, #"{"a":1}"#), (#"{"a":1} x"#, nil), (#"{"a":01}"#, nil),
            (#"{"schema":{"type":"string"},"payload":"a"}"#, "a"),
            (#"{"schema":{"type":"int32"},"payload":7}"#, "7"), ("7", nil), ("{id}", nil),
        ] as [(String, String?)])
    func `only a JSON object has an identity without a schema`(key: String, wanted: String?) {
        let bytes = Array(key.utf8)
        let found = unsafe KeyIdentity.bytes(ofJSON: bytes.span.bytes)
        #expect(found == wanted.map { Array($0.utf8) })
    }
}
