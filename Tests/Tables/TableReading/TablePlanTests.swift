import Encoding
import LakeColumns
import TableReading
import Testing

struct TablePlanTests {
    private let topic = MemoryTopic(seed: 0)
    private let source: MemorySource

    init() {
        source = MemorySource(of: topic)
        source.modes = ColumnModes(key: .bytes, value: .auto)
        source.register(["a"], under: "t-value")
    }

    private func columns() throws -> [String] {
        try source.reader().describe()["columns"]?.items?.compactMap { $0["name"]?.string } ?? []
    }

    @Test func `a plan outlasts the schemas of other topics and the commits of its lake table`()
        throws
    {
        #expect(try columns().contains("a"))
        source.register(["z"], under: "other-value")
        topic.commit(0)
        #expect(try columns().contains("a"))
        #expect(source.planCount == 1)
    }

    @Test func `a new version of its subject ends a plan`() throws {
        #expect(try !columns().contains("b"))
        source.register(["a", "b"], under: "t-value")
        #expect(try columns().contains("b"))
        #expect(source.planCount == 2)
    }

    @Test func `a mask ends a plan`() throws {
        _ = try columns()
        source.masks = [["value", "a"]]
        _ = try columns()
        #expect(source.planCount == 2)
    }
}
