import Configuration
import Testing

struct TopicConfigurationTests {
    @Test func `without overrides it is what the rows say`() {
        var fallbacks = Dictionary(
            uniqueKeysWithValues: TopicSettings.all.compactMap { row in
                row.fallback.map { (row.name, $0) }
            })
        // These two are the defaults only from level 5 on, so a topic remembers that it has them.
        #expect(fallbacks.removeValue(forKey: TopicSettings.mergeValidationName) == "true")
        #expect(fallbacks.removeValue(forKey: TopicSettings.mergeErrorsName) == "stop")
        var given = TopicConfiguration(overrides: fallbacks)
        // A topic remembers that it has settings of the lake, whatever their values are.
        #expect(given.definition.lakeSettings.take() == TopicDefinition().rows)
        #expect(given == TopicConfiguration())
        #expect(TopicConfiguration(overrides: [:]) == TopicConfiguration())
    }
}
