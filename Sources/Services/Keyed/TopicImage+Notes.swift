package import ClusterMetadata
package import Fields

extension TopicImage {
    /// Returns empty notes for the keys of a partition; nil for a child that is still hidden.
    package func newNotes(_ partition: Int32) -> KeyNotes? {
        guard partition < partitions.count else { return nil }
        return KeyNotes(partition: partition, of: partitions.count, only: placement(of: partition))
    }
}
