package import Configuration
package import KafkaProtocol

/// After a rescaling, a record is a row only in the partition to which its key hashes.
///
/// The records that a parent keeps of the keys that have left it are its *leftovers*.
extension TopicScaling {
    /// Says which records of a partition are no leftovers; nil if there can be none.
    ///
    /// With `steps` only so many of the first rescalings count.
    package func placement(of partition: Int32, afterSteps count: Int = .max) -> KeyPlacement? {
        guard let step = steps.prefix(count).last, partition < step.children.lowerBound,
            let hash = KeyPartitioner(rawValue: partitioner)
        else { return nil }
        return KeyPlacement(hash, partition: partition, of: Int(step.children.upperBound))
    }
}
