package import ClusterMetadata
import Configuration

/// The protection of a topic against deletion.
extension Draft {
    /// Refuses the setting while a node of an older version, which ignores it, may become the controller.
    func checkProtection(_ values: [String: String]) throws(SettingError) {
        guard TopicSettings.isProtected(values) else { return }
        try checkUpgraded(for: TopicSettings.protectionName, to: 4)
    }

    /// Returns why a topic must not be deleted; nil if it may be.
    func protection(of topic: TopicImage) -> ClusterError? {
        // An input has the settings of its merged table, which is where they are changed.
        image.protection(ofTopic: image.mergedTable(of: topic.name) ?? topic.name)
    }
}

extension MetadataImage {
    /// Returns the refusal to delete a topic; nil if the topic is not protected.
    package func protection(ofTopic name: String) -> ClusterError? {
        guard TopicSettings.isProtected(overrides(of: .topic(name))) else { return nil }
        return .policyViolation(
            "The topic \(name) is protected against deletion. To delete it, first run "
                + "`strom config delete --topic \(name) \(TopicSettings.protectionName)`.")
    }
}
