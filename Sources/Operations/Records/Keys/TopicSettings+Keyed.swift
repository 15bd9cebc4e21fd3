package import Configuration

extension TopicSettings {
    /// Whether a record of a topic with these settings replaces the row of its key.
    package static func isKeyed(_ overrides: [String: String], isCompacted: Bool) -> Bool {
        keepsChanges(overrides)
            || TableConfiguration(assuming: overrides).shape(isCompacted: isCompacted).isUpsert
    }
}
