package import Configuration

/// The cluster-wide `min.insync.replicas` in the metadata, and its origin.
///
/// Eligible leaders (KIP-966) are safe only if the controller and all leaders use the same value. So the value is a
/// dynamic config of all brokers, which overrides their own settings. A note beside it says that a controller copied it
/// from its settings; without the note an administrator has set it.
package struct ClusterMinInSync: Equatable {
    package static let name = "min.insync.replicas"
    /// The name of the note among the facts of ``ConfigResource/cluster``.
    package static let noteName = "strom.min.insync.replicas.origin"

    package let value: Int
    /// The node whose settings gave it; nil if it stays whatever the settings say.
    package let origin: Int32?

    /// The note, `node:value`; it includes the value so that it no longer applies once the value is changed otherwise.
    package var note: String? { origin.map { "\($0):\(value)" } }

    /// What the settings of a node say, or the default.
    package init(settingsOf configuration: BrokerConfiguration) {
        let given = BrokerLayers(given: configuration.layers.given)
        value = TopicConfiguration(overrides: [:], broker: given).minInsyncReplicas
        origin = configuration.nodeID
    }

    /// Nil if the metadata has no value.
    package init?(in image: MetadataImage) {
        guard let text = image.overrides(of: .allBrokers)[Self.name] else { return nil }
        let layers = BrokerLayers(cluster: [Self.name: text])
        let value = TopicConfiguration(overrides: [:], broker: layers).minInsyncReplicas
        let note = image.overrides(of: .cluster)[Self.noteName]?.split(separator: ":") ?? []
        self.value = value
        origin = note.count == 2 && Int(note[1]) == value ? Int32(note[0]) : nil
    }

    /// Whether the settings of a node ask for another value.
    ///
    /// Settings that name no value ask for the default only on the node that gave this one. Otherwise a node that
    /// has joined without the setting would lower it whenever it became the controller.
    package func differs(from configuration: BrokerConfiguration) -> Bool {
        let hasSay = configuration.layers.given[Self.name] != nil || origin == configuration.nodeID
        return hasSay && value != ClusterMinInSync(settingsOf: configuration).value
    }
}
