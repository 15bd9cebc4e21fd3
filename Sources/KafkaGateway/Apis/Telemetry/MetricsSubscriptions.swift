import ClusterMetadata
import KafkaProtocol

/// The subscriptions to clients' metrics (KIP-714), as one loop has last read them.
final class MetricsSubscriptions {
    private var offset: Offset?
    private var latest: SubscriptionSet = SubscriptionSet([], version: 0)

    /// Returns the subscriptions of an image; they are the same object until one of them changes.
    func current(in image: MetadataImage) -> SubscriptionSet {
        guard offset != image.offset else { return latest }
        offset = image.offset
        let found: [[String: String]] = image.configs.keys.filter { $0.kind == .clientMetrics }
            .sorted().map { image.overrides(of: $0) }
        if found != latest.settings { latest = SubscriptionSet(found, version: latest.version + 1) }
        return latest
    }
}
