/// Validation of manual replica assignments.
enum Placement {
    /// Returns Kafka's error message for an invalid replica list, or nil.
    ///
    /// `factor` is the replication factor of the topic's other partitions, if it has any.
    static func validationError(
        about replicas: [Int32], factor: Int?, brokers: some Collection<Int32>
    ) -> String? {
        guard !replicas.isEmpty else {
            return "The manual partition assignment includes an empty replica list."
        }
        for broker in replicas where !brokers.contains(broker) {
            return "The manual partition assignment includes broker \(broker), but no such broker "
                + "is registered."
        }
        let sorted = replicas.sorted()
        for (one, next) in zip(sorted, sorted.dropFirst()) where one == next {
            return "The manual partition assignment includes the broker \(one) more than once."
        }
        if let factor, factor != replicas.count {
            return "The manual partition assignment includes a partition with \(replicas.count) "
                + "replica(s), but this is not consistent with previous partitions, which have "
                + "\(factor) replica(s)."
        }
        return nil
    }
}
