/// Why a setting was refused.
package enum SettingError: Error, Equatable, Sendable {
    /// No setting has this name; `suggestion` is one that looks like it, and `noun` is what Kafka calls such a name.
    case unknown(String, suggestion: String?, noun: String = "topic config name")
    /// The setting does not take this value; `allowed` describes the values that it takes.
    case badValue(String, value: String?, allowed: String)
    /// The value is not allowed together with those of other settings, or not offered.
    case conflict([String], String)
    /// The setting changes only with a restart.
    case readOnly(String)
    /// The setting may differ between brokers and cannot be set for all.
    case perBroker(String)
    /// A security setting changes for one listener only, under `listener.name.<listener>.`.
    case needsListenerPrefix(String)
    /// One change names the setting twice.
    case twice(String)
    /// Only DELETE goes without a value.
    case missingValue(String)
    /// APPEND or SUBTRACT was requested for a setting that is not a list.
    case notAList(String)
    /// The value is longer than a value may be.
    case tooLong(String)

    /// The settings that the error is about.
    package var names: [String] {
        switch self {
        case .conflict(let names, _): names
        case .unknown(let name, _, _), .badValue(let name, _, _), .readOnly(let name),
            .perBroker(let name), .needsListenerPrefix(let name), .twice(let name),
            .missingValue(let name), .notAList(let name), .tooLong(let name):
            [name]
        }
    }

    /// One sentence that names the setting, the value and the values that are allowed.
    package var message: String {
        switch self {
        case .unknown(let name, let suggestion, let noun):
            "Unknown \(noun): \(name)" + (suggestion.map { " (did you mean \($0)?)" } ?? "")
        case .badValue(let name, let value, let allowed):
            "Invalid value \(value ?? "null") for configuration \(name): it must be \(allowed)"
        case .conflict(_, let sentence):
            sentence
        case .readOnly(let name):
            "Cannot update these configs dynamically: [\(name)]"
        case .perBroker(let name):
            "Cannot update these configs at default cluster level, broker id must be specified: [\(name)]"
        case .needsListenerPrefix(let name):
            "These security configs can be dynamically updated only per-listener "
                + "using the listener prefix: [\(name)]"
        case .twice(let name):
            "Error due to duplicate config keys: \(name)"
        case .missingValue(let name):
            "Null value not supported for : \(name)"
        case .notAList(let name):
            "Can't APPEND or SUBTRACT to key \(name) because its type is not LIST."
        case .tooLong(let name):
            "The value of \(name) is longer than 32767 bytes"
        }
    }
}
