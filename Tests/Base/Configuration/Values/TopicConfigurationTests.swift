import Configuration
import Testing

struct TopicConfigurationTests {
    @Test func `without overrides it is what the rows say`() throws {
        var fallbacks = Dictionary(
            uniqueKeysWithValues: TopicSettings.all.compactMap { row in
                row.fallback.map { (row.name, $0) }
            })
        // These two are the defaults only from level 5 on, so a topic remembers that it has them.
        #expect(fallbacks.removeValue(forKey: TopicSettings.mergeValidationName) == "true")
        #expect(fallbacks.removeValue(forKey: TopicSettings.mergeErrorsName) == "stop")
        // An upsert table is partitioned only if this one is named.
        let removed = fallbacks.removeValue(forKey: TopicSettings.partitioningName)
        let partitioning = try #require(removed)
        let named = TopicDefinition([TopicSettings.partitioningName: partitioning]).rows
        #expect(named.partitioning == TopicDefinition().rows.partitioning)
        var given = TopicConfiguration(overrides: fallbacks)
        // A topic remembers that it has settings of the lake, whatever their values are.
        #expect(given.definition.lakeSettings.take() == TopicDefinition().rows)
        #expect(given == TopicConfiguration())
        #expect(TopicConfiguration(overrides: [:]) == TopicConfiguration())
    }
}
