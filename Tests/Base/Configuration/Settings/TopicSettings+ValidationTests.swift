import Configuration
import Testing

struct TopicSettingsValidationTests {
    @Test(arguments: SchemaValidation.Strategy.allCases)
    func `a strategy is named by its class, with or without the package`(
        strategy: SchemaValidation.Strategy
    ) throws {
        for package in ["", "io.confluent.kafka.serializers.subject."] {
            let overrides = try TopicSettings.check([
                "confluent.value.subject.name.strategy": package + strategy.rawValue
            ])
            #expect(TopicConfiguration(overrides: overrides).validation.valueStrategy == strategy)
        }
    }

    @Test(arguments: [
        ("confluent.key.subject.name.strategy", "com.example.RecordNameStrategy")
    ])
    func `a setting that would not do what it says is refused`(name: String, value: String) {
        #expect(throws: SettingError.self) { try TopicSettings.check([name: value]) }
    }
}
