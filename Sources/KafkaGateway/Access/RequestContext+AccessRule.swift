import Authorization
import ClusterMetadata
import Security

extension RequestContext {
    /// What the client may do; nil where it may do everything.
    var accessRule: AccessRule? {
        loop.authorizer?.rule(for: &connection.requester, by: image.acls)
    }

    /// The names of the topics that the client may describe, ascending.
    var visibleTopics: [String] {
        guard let rule = accessRule else { return image.topics.sortedNames }
        return image.topics.sortedNames.filter { rule.allows(.describe(.topic), $0) }
    }
}
