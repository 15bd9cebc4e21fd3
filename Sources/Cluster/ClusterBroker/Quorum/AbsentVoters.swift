import ClusterMetadata
import Configuration
import Raft
import Syscalls

/// Since when the brokers among the voters are down, as far as the controller has seen.
struct AbsentVoters: Sendable {
    private var since: [NodeID: Instant] = [:]

    /// Returns the silent voters that have been down long enough for the balancer to replace them, by ascending id.
    ///
    /// As for replicas, time in maintenance does not count. The result is empty while a node is leaving, because the
    /// decommission command changes the voters then.
    mutating func dead(
        among silent: [NodeID], in image: MetadataImage, _ settings: BalanceConfiguration?,
        at now: Instant
    ) -> [NodeID] {
        let down = silent.filter {
            image.brokers[$0.rawValue]?.isFenced == true && image.mode(of: $0.rawValue) == .active
        }
        since = Dictionary(uniqueKeysWithValues: down.map { ($0, since[$0] ?? now) })
        guard let settings, settings.moves, settings.replaceAfterMs >= 0, image.usesOwnRecords,
            image.nodes(listedBy: NodeMode.leavingSetting).isEmpty
        else { return [] }
        return since.filter { now.milliseconds(since: $0.value) >= settings.replaceAfterMs }.keys
            .sorted()
    }
}
