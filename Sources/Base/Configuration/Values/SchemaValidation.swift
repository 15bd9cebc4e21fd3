/// What a topic asks of the schemas of the records that producers send.
package struct SchemaValidation: Sendable, Equatable {
    /// How the subject of a key or a value is named.
    package enum Strategy: String, CaseIterable, Sendable {
        case topicName = "TopicNameStrategy"
        case recordName = "RecordNameStrategy"
        case topicRecordName = "TopicRecordNameStrategy"

        /// Reads the name of a Java class, with or without its package.
        init(className: String) {
            let name = className.split(separator: ".").last ?? ""
            self = Strategy(rawValue: String(name)) ?? .topicName
        }
    }

    package var checksKeys: Bool = false
    package var checksValues: Bool = false
    /// Whether what is checked must also fit its schema.
    package var checksPayloads: Bool = false
    /// Whether a merged or a created table checks each record; the settings of an input do not say so.
    package var checksRows: Bool = false
    package var keyStrategy: Strategy = .topicName
    package var valueStrategy: Strategy = .topicName

    /// Whether any schema is checked.
    package var isOn: Bool { checksKeys || checksValues }
}
