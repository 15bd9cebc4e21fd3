import ClusterController
import ClusterMetadata
import Configuration
import KafkaMessages

/// What the controller notes about the changes that a merged table cannot merge.
extension Draft {
    /// Adds what leaders have skipped to their partitions' notes.
    mutating func note(_ skipped: [ControlTableRequest.Skipped], of derivation: Derivation) {
        guard let input = derivation.input else { return }
        for entry in skipped where room > 0 && derivation.partition(entry.index) != nil {
            let known: SkippedChanges? = input.skipped[entry.index]
            guard let new = SkippedChanges(entry.changes), new.last > known?.last ?? -1 else {
                continue
            }
            set(.skipped(new.following(known), partition: entry.index), of: derivation.source)
        }
    }

    /// Removes the notes, as far as one batch of the metadata has room.
    mutating func acknowledgeSkips(of derivation: Derivation) {
        for index in derivation.input?.skipped.keys.sorted() ?? [] where room > 0 {
            set(.skipped(nil, partition: index), of: derivation.source)
        }
    }

    /// Lets each partition that does not advance skip its next change, if that cannot be merged.
    mutating func pass(_ description: ControlTableResponse, of derivation: Derivation)
        throws(ClusterError)
    {
        guard derivation.topic.definition.stopsAtErrors(atLevel: image.clusterVersion) else {
            throw .invalidRequest(
                "Only a table with \(TopicSettings.mergeErrorsName)=stop stops before a change.")
        }
        for entry in description.partitions
        where !entry.isStopped && entry.problem != nil && room > 0 {
            set(.pass(offset: entry.committedEnd, partition: entry.index), of: derivation.source)
        }
    }
}
