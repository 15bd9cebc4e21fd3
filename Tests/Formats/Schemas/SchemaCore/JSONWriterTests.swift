import Encoding
import SchemaCore
import Testing

/// The text that a new writer has after `body`.
func written(_ body: (inout JSONWriter) throws -> Void) rethrows -> String {
    var writer = JSONWriter()
    try body(&writer)
    return writer.text
}

@Suite struct JSONWriterTests {
    @Test func `texts of any length follow each other while the writer grows`() {
        let parts = (Array(0...70) + [5_000]).map { count in
            (0..<count).map { UInt8(0x30 + $0 % 70) }
        }
        let text = written { writer in
            for part in parts {
                writer.write(verbatim: unsafe part.span.bytes)
                writer.write(",")
            }
        }
        #expect(Array(text.utf8) == parts.flatMap { $0 + [0x2c] })
    }

    @Test func `words and values are written, and can be taken back`() {
        let text = written { writer in
            writer.write("x")
            writer.removeAll()
            writer.write(boolean: true)
            writer.write(boolean: false)
            writer.writeNull()
            writer.write(value: .array(["a"]))
            writer.truncate(to: writer.count - 1)
        }
        #expect(text == #"truefalsenull["a""#)
    }

    @Test(arguments: [(1, "-12.3"), (2, "-1.23"), (3, "-0.123"), (6, "-0.000123")])
    func `a point is put among the last digits, or in front of them`(places: Int, expected: String)
    {
        let text = written { writer in
            writer.write(integer: -123)
            writer.insertPoint(before: places, ofDigitsFrom: 1)
        }
        #expect(text == expected)
    }
}
