import ClusterMetadata
package import Encoding
package import KafkaClient

extension ClusterFeature {
    /// Whether `strom cluster upgrade` raises it unasked.
    ///
    /// How voters are named is no matter of the version that the nodes run.
    package var followsUpgrades: Bool {
        name != Self.kraftVersion
            && (!SupportedFeature.finalizedByFirstUse.contains(name) || finalized > 0)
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
