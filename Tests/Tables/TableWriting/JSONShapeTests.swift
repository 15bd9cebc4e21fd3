import Encoding
import TableWriting
import Testing

@Suite struct JSONShapeTests {
    /// The type of the member `a` after each of the values was inferred in turn.
    private func type(after values: [String]) throws -> String? {
        var schema: JSON?
        for value in values {
            var shape = JSONShape()
            shape.add(try JSON.read(Array(value.utf8), numbers: .exact))
            schema = shape.schema(extending: schema)
        }
        return schema?["properties"]?["a"]?.text
    }

    @Test(arguments: [
        ([#"{"a":1}"#, #"{"b":1}"#], #"{"type":["null","integer"]}"#),
        ([#"{"b":1}"#, #"{"a":1}"#], #"{"type":["null","integer"]}"#),
        (
            [#"{"a":1}"#, #"{"a":1.5}"#, #"{"a":2}"#, #"{"a":null}"#],
            #"{"type":["null","number"]}"#
        ),
        ([#"{"a":1}"#, #"{"a":"x"}"#, #"{"a":1}"#], "{}"),
        ([#"{"a":"x"}"#, #"{"a":"2024-03-01"}"#], #"{"type":["null","string"]}"#),
        (
            [#"{"a":"2024-03-01"}"#, #"{"a":"2024-03-01 10:00:00+00"}"#],
            #"{"type":["null","string"],"format":"date-time"}"#
        ),
        ([#"{"a":"2024-03-01"}"#, #"{"a":"2024-02-30"}"#], #"{"type":["null","string"]}"#),
        (
            [#"{"a":[1]}"#, #"{"a":[0.5]}"#],
            #"{"type":["null","array"],"items":{"type":["null","number"]}}"#
        ),
    ])
    func `the next version keeps each member, and widens it for new values`(
        values: [String], wanted: String
    ) throws {
        #expect(try type(after: values) == wanted)
    }
}
