import Bytes
import Configuration
import Security
import Syscalls

/// One version of the subscriptions to clients' metrics.
///
/// Their patterns can take seconds to compile or to match, so they are compiled by the first thread that needs them,
/// and a loop asks ``isQuick(for:)`` first.
final class SubscriptionSet: Sendable {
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
        /// By the part of a client that they match.
        let patterns: [String: CompiledPattern?]

        init(_ values: [String: String]) {
            demand.metrics = listItems(values["metrics"] ?? "")
            if let intervalMs = Int32(trimmed(values["interval.ms"] ?? "")) {
                demand.intervalMs = intervalMs
            }
            let conditions: [(String, String)] =
                ClientMetricsSettings.conditions(values["match"] ?? "").compactMap(\.self)
            // As in Kafka, the last condition for a part replaces the others.
            patterns = Dictionary(conditions) { _, last in last }.mapValues { CompiledPattern($0) }
        }
    }

    private struct Compiled {
        let subscriptions: [Subscription]
        /// The most steps that the patterns take together for each byte of a client's values.
        var stepsPerByte: Int = 0
        /// How many subscriptions and prefixes there are.
        var itemCount: Int = 0

        init(_ settings: [[String: String]]) {
            subscriptions = settings.map(Subscription.init)
            for subscription in subscriptions {
                for case let pattern? in subscription.patterns.values {
                    stepsPerByte += pattern.size
                }
                itemCount += 1 + subscription.demand.metrics.count
            }
        }
    }

    let settings: [[String: String]]
    /// Rises with each change of a subscription.
    let version: Int
    private let compiled: Lock<Compiled?>

    /// Each of these limits is worth some 10 ms at worst.
    private static let maxQuickSteps: Int = 2_000_000
    private static let maxQuickItems: Int = 5000

    init(_ settings: [[String: String]], version: Int) {
        self.settings = settings
        self.version = version
        compiled = Lock(settings.isEmpty ? Compiled([]) : nil)
    }

    /// Whether ``demand(of:)`` is sure to take little time.
    func isQuick(for client: [String: String]) -> Bool {
        guard let known = compiled.withLock({ $0 }) else { return false }
        let longest: Int = client.values.map(\.utf8.count).max() ?? 0
        return known.stepsPerByte * longest <= Self.maxQuickSteps
            && known.itemCount <= Self.maxQuickItems
    }

    /// `client` has a value for each of `ClientMetricsSettings.parts` that is known.
    func demand(of client: [String: String]) -> Demand {
        let known: Compiled = compiled.withLock { $0 } ?? Compiled(settings)
        compiled.withLock { $0 = known }
        var demand: Demand = Demand()
        for subscription in known.subscriptions {
            let isMatch: Bool = subscription.patterns.allSatisfy { part, pattern in
                client[part].flatMap { pattern?.matches($0) } ?? false
            }
            guard isMatch else { continue }
            demand.metrics += subscription.demand.metrics
            demand.intervalMs = min(demand.intervalMs, subscription.demand.intervalMs)
        }
        demand.metrics = demand.metrics.contains("*") ? ["*"] : Set(demand.metrics).sorted()
        return demand
    }
}
