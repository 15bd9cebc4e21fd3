import Bytes
import ClusterMetadata
import Configuration
import KafkaProtocol
import Security

/// The subscriptions to clients' metrics (KIP-714), as one loop has compiled them.
final class MetricsSubscriptions {
    /// What all subscriptions that match a client ask of it.
    struct Demand {
        /// Prefixes of names, or only `*`.
        var metrics: [String] = []
        var intervalMs: Int32 = ClientMetricsSettings.defaultIntervalMs

        /// The subscription id, which is the same on every broker so that a client may push to any.
        func id(for instance: Uuid) -> Int32 {
            let text = Array("\(metrics.joined(separator: ",")) \(intervalMs) \(instance)".utf8)
            return Int32(bitPattern: unsafe CRC32C.checksum(text.span.bytes))
        }
    }

    private struct Subscription {
        var demand: Demand = Demand()
        var conditions: [(part: String, pattern: CompiledPattern?)] = []
    }

    /// Rises with each change of a subscription.
    private(set) var version: Int = 0
    private var offset: Offset?
    private var settings: [[String: String]] = []
    private var subscriptions: [Subscription] = []

    /// `client` has a value for each of `ClientMetricsSettings.parts` that is known.
    func demand(of client: [String: String], in image: MetadataImage) -> Demand {
        if offset != image.offset { read(image) }
        var demand = Demand()
        for subscription in subscriptions {
            let isMatch = subscription.conditions.allSatisfy { part, pattern in
                client[part].flatMap { pattern?.matches($0) } ?? false
            }
            guard isMatch else { continue }
            demand.metrics += subscription.demand.metrics
            demand.intervalMs = min(demand.intervalMs, subscription.demand.intervalMs)
        }
        demand.metrics = demand.metrics.contains("*") ? ["*"] : Set(demand.metrics).sorted()
        return demand
    }

    private func read(_ image: MetadataImage) {
        offset = image.offset
        let found = image.configs.keys.filter { $0.kind == .clientMetrics }.sorted().map {
            image.overrides(of: $0)
        }
        guard found != settings else { return }
        settings = found
        version += 1
        subscriptions = found.map { values in
            var subscription = Subscription()
            subscription.demand.metrics = listItems(values["metrics"] ?? "")
            if let intervalMs = Int32(trimmed(values["interval.ms"] ?? "")) {
                subscription.demand.intervalMs = intervalMs
            }
            for case let (part, expression)? in ClientMetricsSettings.conditions(
                values["match"] ?? "")
            {
                // As in Kafka, the last condition for a part replaces the others.
                subscription.conditions =
                    subscription.conditions.filter { $0.part != part } + [
                        (part, CompiledPattern(expression))
                    ]
            }
            return subscription
        }
    }
}
