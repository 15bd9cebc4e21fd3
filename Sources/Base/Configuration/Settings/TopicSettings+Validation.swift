extension TopicSettings {
    /// The setting that lets a created table take records which its readers cannot decode.
    package static let rowValidationName: String = "strom.rows.validation"

    static let validation: [Setting] =
        ["key", "value"].flatMap(validation(of:)) + [
            Setting(
                "strom.payload.validation", .boolean, "false", update: .clusterWide,
                "If true, the broker also decodes the keys and values that it validates, and refuses those that do not fit their schema."
            ),
            Setting(
                rowValidationName, .boolean, "true", update: .clusterWide, from: 5,
                "If true, a table that a load, Python, the console, HTTP or an engine has created refuses records that its readers could not decode. It has no effect on other topics."
            ),
        ]

    private static func validation(of part: String) -> [Setting] {
        let names = SchemaValidation.Strategy.allCases.map(\.rawValue)
        let classes = names.map { "io.confluent.kafka.serializers.subject." + $0 }
        return [
            Setting(
                "confluent.\(part).schema.validation", .boolean, "false", update: .clusterWide,
                "If true, the broker refuses records whose \(part) names no schema of its subject in the registry."
            ),
            Setting(
                "confluent.\(part).subject.name.strategy", .string, classes[0],
                in: .oneOf(classes + names), update: .clusterWide,
                "Subject that must have the schema of a \(part): TOPIC-\(part), the name of the record, or TOPIC-RECORD."
            ),
        ]
    }

}
