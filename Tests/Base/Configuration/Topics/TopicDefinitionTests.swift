import Configuration
import Testing

@Suite struct TopicDefinitionTests {
    @Test func `an older merged table checks changes and stops at errors from level 5 on`() {
        let table = TopicDefinition(["strom.merge": "partial"])
        #expect([4, 5].map(table.checksChanges(atLevel:)) == [false, true])
        #expect([4, 5].map(table.stopsAtErrors(atLevel:)) == [false, true])
    }

    @Test func `a merged table's own settings hold at every level`() {
        let table = TopicDefinition([
            "strom.merge": "partial", "strom.merge.validation": "false",
            "strom.merge.errors": "skip",
        ])
        #expect(!table.checksChanges(atLevel: 5))
        #expect(!table.stopsAtErrors(atLevel: 5))
        #expect(TopicDefinition(["strom.merge.errors": "stop"]).stopsAtErrors(atLevel: 4))
    }
}
