package import Bytes
package import ClusterMetadata

/// What a group must know of the topics that there are.
package struct TopicDirectory: Sendable {
    /// Grows when a topic is created, deleted or given partitions; nil where that is not known.
    package let version: Int64?
    /// The id and the number of partitions of a topic.
    package let topic: @Sendable (_ name: String) -> (id: Uuid, partitionCount: Int32)?
    /// The name of the topic with this id.
    package let name: @Sendable (_ id: Uuid) -> String?
    /// The topics whose whole name a regular expression matches; nil if it is none.
    package let matching: @Sendable (_ regex: String) throws(SearchInProgress) -> Set<String>?
    /// Those by which ``matching`` leaves topics out; nil if it gives all.
    let permissions: Permissions?

    /// Stands for the permissions of a client: equal values allow the same.
    package struct Permissions: Equatable, Sendable {
        private let edition: AclTable.Edition
        private let subject: AclSubject?

        package init(of subject: AclSubject?, by acls: AclTable) {
            edition = acls.edition
            self.subject = subject
        }

        package static func == (left: Permissions, right: Permissions) -> Bool {
            left.edition === right.edition && left.subject == right.subject
        }
    }

    package init(
        version: Int64? = nil, permissions: Permissions? = nil,
        topic: @escaping @Sendable (String) -> (id: Uuid, partitionCount: Int32)?,
        name: @escaping @Sendable (Uuid) -> String?,
        matching: @escaping @Sendable (String) throws(SearchInProgress) -> Set<String>?
    ) {
        self.version = version
        self.permissions = permissions
        self.topic = topic
        self.name = name
        self.matching = matching
    }

    /// Whether version `seen` of the topics is at least as new as this one; event loops get new images at different times.
    func isKnown(by seen: Int64?) -> Bool {
        guard let version, let seen else { return false }
        return version <= seen
    }
}
