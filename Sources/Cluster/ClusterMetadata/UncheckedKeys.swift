package import Configuration

/// The note that a created table may have a row whose key breaks its rules, although it checks its records now.
///
/// A table refuses a key in another encoding, a value that contradicts its key, and a record without a key. Readers may rely on
/// that only if it has always done so. The controller therefore adds this note when the settings of the check change, and a broker
/// has it added before it takes a record whose key it cannot check. It stays as long as the topic, under a name that is no setting.
package enum UncheckedKeys {
    /// The name of the override.
    package static let name: String = "strom.keys.unchecked"

    /// Returns the settings on which the check of a table's keys depends; nil if it takes keys that break the rules.
    package static func basis(ofCheckIn table: TopicConfiguration) -> [String]? {
        let definition: TopicDefinition = table.definition
        guard let rows = definition.checkedRows, table.isKeyed, table.isCompacted,
            !definition.isMirror,
            definition.checkedKeyForm?.hasPrefix(TopicSettings.openKeyForm) == true
        else { return nil }
        return [rows.key, rows.value, "\(rows.mapping ?? 2)", "\(rows.unwraps)"] + definition.sums
    }
}
