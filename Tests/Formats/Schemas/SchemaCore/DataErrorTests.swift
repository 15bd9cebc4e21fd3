import SchemaCore
import Testing

@Suite struct DataErrorTests {
    @Test func `an error names the way to its field, outermost first`() {
        let error = DataError("not a number").inside(field: "price").inside(item: 2)
            .inside(field: "items").inside(field: "order")
        #expect("\(error)" == "field order.items[2].price: not a number")
    }

    @Test func `an error of the whole value is its reason`() {
        #expect("\(DataError("not an object"))" == "not an object")
    }
}
