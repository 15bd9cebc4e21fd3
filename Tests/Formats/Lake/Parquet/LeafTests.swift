import Parquet
import Testing

@Suite struct LeafTests {
    @Test func `optional fields, lists and maps add levels`() {
        let element = Field(id: 2, name: "item", type: .variant)
        let key = Field(id: 4, name: "k", type: .string, isRequired: true)
        let value = Field(id: 5, name: "v", type: .list(element), isRequired: true)
        let leaves = Leaf.all(of: [
            Field(id: 1, name: "id", type: .long, isRequired: true),
            Field(id: 3, name: "m", type: .map(key: key, value: value)),
        ])
        let told = leaves.map {
            "\($0.id) \($0.path.joined(separator: ".")) \($0.repetition) \($0.definition)"
        }
        let expected = [
            "1 id 0 0", "4 m.key_value.key 1 2", "2 m.key_value.value.list.element.metadata 2 4",
            "2 m.key_value.value.list.element.value 2 4",
        ]
        #expect(told == expected)
    }
}
