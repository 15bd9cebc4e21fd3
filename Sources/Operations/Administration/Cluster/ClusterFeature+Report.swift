import ClusterMetadata
package import Encoding
package import KafkaClient

extension ClusterFeature {
    /// The level to which `strom cluster upgrade` raises this feature when no feature is named; nil if it stays.
    ///
    /// `kraft.version` is excluded: it says how the voters are configured, not which version the nodes run.
    package var upgrade: Int16? {
        guard name != Self.kraftVersion,
            !SupportedFeature.finalizedByFirstUse.contains(name) || finalized > 0
        else { return nil }
        let level: Int16 = min(highest, SupportedFeature.usualLevels[name] ?? .max)
        return level > finalized ? level : nil
    }

    /// As commands and the HTTP API show it.
    package var json: JSON {
        .object([
            ("feature", .string(name)), ("level", JSON(finalized)), ("min", JSON(lowest)),
            ("max", JSON(highest)),
            ("release", JSON(KafkaRelease.name(of: name, level: finalized))),
        ])
    }
}
