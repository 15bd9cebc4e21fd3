package import ClusterMetadata
package import Fields

extension TopicImage {
    /// Returns empty key statistics for a partition; nil for a partition that a rescaling has not made visible yet.
    package func newNotes(_ partition: Int32) -> KeyStatistics? {
        guard partition < partitions.count else { return nil }
        return KeyStatistics(
            partition: partition, of: partitions.count, only: keyFilter(of: partition))
    }
}
