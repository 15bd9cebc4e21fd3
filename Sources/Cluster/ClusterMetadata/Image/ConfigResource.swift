/// What a config belongs to.
package struct ConfigResource: Hashable, Sendable, Comparable {
    package let kind: Kind
    /// A topic's name, a broker's id, or empty for all brokers.
    package let name: String

    package init(_ kind: Kind, _ name: String) {
        self.kind = kind
        self.name = name
    }

    /// The config of a topic.
    package static func topic(_ name: String) -> ConfigResource { .init(.topic, name) }

    /// The config of one broker.
    package static func broker(_ id: Int32) -> ConfigResource { .init(.broker, String(id)) }

    /// The config that all brokers share.
    package static let allBrokers = ConfigResource(.broker, "")

    /// The feature level from which resources of the kind `mirror` are stored.
    package static let mirrorLevel: Int16 = 5

    /// The one config that a resource of the kind `mirror` has.
    package static let mirrorValue: String = "value"

    /// Numbered as the protocol numbers them.
    package enum Kind: Int8, Sendable {
        case topic = 2
        case broker = 4
        case brokerLogger = 8
        case clientMetrics = 16
        case group = 32
        /// Strom's own: an entry that `strom mirror` stores, such as a checkpoint. Its name is the key.
        case mirror = 77
    }

    package static func < (left: ConfigResource, right: ConfigResource) -> Bool {
        (left.kind.rawValue, left.name) < (right.kind.rawValue, right.name)
    }
}
