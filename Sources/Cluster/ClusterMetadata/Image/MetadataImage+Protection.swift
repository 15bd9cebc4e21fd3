import Configuration

extension MetadataImage {
    /// Returns the refusal to delete a topic; nil if the topic is not protected.
    package func protection(ofTopic topic: String) -> ClusterError? {
        // An input has the settings of its merged table, which is where they are changed.
        let name: String = mergedTable(of: topic) ?? topic
        guard definition(of: name).isProtected else { return nil }
        return .policyViolation(
            "The topic \(name) is protected against deletion. To delete it, first run "
                + "`strom config delete --topic \(name) \(TopicSettings.protectionName)`.")
    }
}
