import Bytes
package import ClusterMetadata

/// Work that a service does for one topic, and without which the broker can serve everything else.
package struct TableJob: Sendable {
    /// The kinds of such work; their names are stored, and are shown in alerts and in the report of a crash.
    package enum Kind: String, Sendable {
        /// Merges the changes of a merged table, and expires its rows.
        case merging
        /// Copies keys into the new partitions of a topic.
        case rescaling
        /// Writes the index of keys, and reads it for lookups.
        case index
        /// Finds the keys that are in several partitions, or in the wrong one.
        case audit
        /// Writes and maintains the lake table.
        case lake
    }

    package let kind: Kind
    let topicID: Uuid
    package let topicName: String

    package init(_ kind: Kind, of topic: TopicImage) {
        self.kind = kind
        topicID = topic.id
        topicName = topic.name
    }
}
