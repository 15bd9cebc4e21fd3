import Configuration
import Testing

struct TopicConfigurationTests {
    @Test func `without overrides it is what the rows say`() {
        let fallbacks = Dictionary(
            uniqueKeysWithValues: TopicSettings.all.compactMap { row in
                row.fallback.map { (row.name, $0) }
            })
        var given = TopicConfiguration(overrides: fallbacks)
        // A topic remembers that it has settings of the lake, whatever their values are.
        #expect(given.definition.lakeSettings.take() == TopicDefinition().rows)
        #expect(given == TopicConfiguration())
        #expect(TopicConfiguration(overrides: [:]) == TopicConfiguration())
    }
}
