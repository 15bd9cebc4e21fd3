import Encoding
import LakeColumns
import Parquet
import SchemaFormats
import Testing

struct TableColumnsTests {
    @Test func `the value comes first, and the decoded key behind its bytes`() {
        var columns = TableColumns()
        columns.evolve(for: ColumnModes(key: .string, value: .json))
        columns.evolve(for: ColumnModes(key: .json, value: .variant))
        columns.evolve(for: ColumnModes(key: .string, value: .bytes))
        let expected =
            "value value__2 __partition __leader_epoch __offset __timestamp __key __key_decoded "
            + "__key_decoded__2 __headers __value __schema_id __error"
        #expect(columns.fields.map(\.name).joined(separator: " ") == expected)
        #expect(columns.fields.map(\.id) == [13, 15, 1, 2, 3, 4, 5, 14, 16, 6, 7, 8, 9])
        #expect(columns.lastFieldID == 16)
    }

    @Test func `a schema adds all its columns or none, up to 2,000 leaves`() throws {
        func record(_ numbers: Range<Int>) -> String {
            avroRecord(numbers.map { ("f\($0)", "int") })
        }
        let columns = try TableColumns(
            .avro, [record(0..<1_999), record(1_999..<2_001), record(0..<1)])
        #expect(columns[.value].count == 1_999)
        #expect(try TableColumns(.avro, [record(0..<2_000)])[.value].count == 2_000)
    }

    @Test func `a short schema of a billion leaves adds nothing`() throws {
        let schema = (0..<30).reduce(avroRecord(["a": "int"], name: "R0")) { inner, level in
            avroRecord(["a": inner, "b": "R\(level)"], name: "R\(level + 1)")
        }
        #expect(try TableColumns(.avro, [schema]) == TableColumns())
    }

    @Test func `names may take 1 MiB in all`() throws {
        let schemas = ["a", "b"].map {
            #"{"properties":{"\#(String(repeating: $0, count: 600_000))":{}}}"#
        }
        let first = try TableColumns(.json, [schemas[0]])
        #expect(first.fields[0].name.count == 200)
        #expect(try TableColumns(.json, schemas).lastFieldID == first.lastFieldID)
    }

    @Test(arguments: [
        #"{"id":13,"kind":"list"}"#, #"{"id":13,"kind":"record"}"#, #"{"id":13,"kind":"time"}"#,
        #"{"id":13,"kind":"decimal","precision":39}"#, #"{"kind":"long"}"#,
    ])
    func `a column that no file could have is refused`(column: String) throws {
        let text = #"{"lastFieldId":13,"key":[],"value":[\#(column)]}"#
        #expect(TableColumns(try JSON.read(Array(text.utf8))) == nil)
    }
}
