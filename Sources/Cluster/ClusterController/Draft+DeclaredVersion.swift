package import ClusterMetadata
package import Configuration

extension Draft {
    /// Stores the version that a statement has registered, unless another statement has come between.
    package mutating func declare(_ version: DeclaredVersion, of topic: TopicImage) {
        guard image.clusterVersion >= ImpliedValues.clusterLevel,
            version == DeclaredVersion(guid: version.guid, after: topic.definition.declaredVersion)
        else { return }
        let values: [(String, String?)] = [(TopicSettings.schemaName, version.text)]
        for (resource, values) in withInput(values, of: .topic(topic.name)) {
            set(values, of: resource)
        }
    }
}
