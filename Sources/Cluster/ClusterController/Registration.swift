package import Bytes
package import ClusterMetadata
package import Configuration

/// What a broker tells of itself when it starts.
package struct Registration: Sendable {
    package let id: Int32
    /// Drawn anew at each start.
    package let incarnation: Uuid
    package let endpoints: [Endpoint]
    package let rack: String?
    package let relayPorts: RelayPorts
    package var settings: RegisteredSettings
    package let directories: [Uuid]
    /// The versions of the cluster's features that it can do.
    package let features: [SupportedFeature]
    /// The broker epochs found in its data directories; a directory without one is omitted.
    package var storedEpochs: [StoredEpoch] = []
    package var losses = LossReport()
    /// Whether its logs belong to a history of the metadata that the cluster has abandoned.
    var hasAbandonedHistory = false
    /// The epoch in which a broker of Kafka has closed its logs in order; -1 for none.
    var previousEpoch: Int64 = -1

    package init(
        id: Int32, incarnation: Uuid, endpoints: [Endpoint], rack: String?, directories: [Uuid],
        features: [SupportedFeature] = SupportedFeature.ofThisBuild,
        relayPorts: RelayPorts = RelayPorts(), settings: RegisteredSettings = RegisteredSettings()
    ) {
        self.id = id
        self.incarnation = incarnation
        self.endpoints = endpoints
        self.rack = rack
        self.relayPorts = relayPorts
        self.settings = settings
        self.directories = directories
        self.features = features
    }
}

extension Registration {
    /// Whether its logs may lack records that the earlier incarnation had.
    ///
    /// Strom has synced all records when it enters controlled shutdown, Kafka only when it exits cleanly (KIP-966).
    func followsCrash(of earlier: BrokerImage) -> Bool {
        features.areOfKafka ? previousEpoch != earlier.epoch : !earlier.isInControlledShutdown
    }

    /// Whether this broker has the endpoints and a directory of an earlier one, which must therefore have exited.
    ///
    /// Only one process at a time can listen at an address. The test applies only to Apache Kafka and older builds,
    /// which do not report their incarnation to a probe.
    func hasPlace(of earlier: BrokerImage) -> Bool {
        features.versions(of: SupportedFeature.clusterVersion).upperBound == 0
            && endpoints == earlier.endpoints
            && directories.contains(where: earlier.directories.contains)
    }

    /// What is wrong with it in a cluster whose brokers and finalized features are those of `image`, in
    /// Kafka's words; nil for nothing.
    package func validationError(in image: MetadataImage) -> ClusterError? {
        validationError(aboutEndpoints: endpoints)
            ?? validationError(aboutDirectoriesIn: image)
            ?? validationError(aboutFeatures: image.features)
    }

    private func validationError(aboutEndpoints endpoints: [Endpoint]) -> ClusterError? {
        guard !endpoints.isEmpty else {
            return .invalidRegistration("No listeners specified in request")
        }
        guard endpoints.allSatisfy({ !$0.host.isEmpty && $0.port > 0 }) else {
            return .invalidRegistration("A listener has no address that others can reach")
        }
        return nil
    }

    private func validationError(aboutDirectoriesIn image: MetadataImage) -> ClusterError? {
        guard image.metadataVersion >= SupportedFeature.metadataVersionWithDirectories else {
            return nil
        }
        guard !directories.isEmpty else {
            return .invalidRegistration("No directories specified in request")
        }
        guard !directories.contains(where: \.isReservedForDirectories) else {
            return .invalidRegistration("Reserved directory ID in request")
        }
        guard Set(directories).count == directories.count else {
            return .invalidRegistration("Duplicate directory ID in request")
        }
        guard !image.isDecommissioned(id, directories: directories) else {
            return .invalidRegistration("Broker \(id) was decommissioned")
        }
        for other in image.brokers.values.sorted(by: { $0.id < $1.id }) where other.id != id {
            guard let directory = directories.first(where: other.directories.contains) else {
                continue
            }
            return .invalidRegistration(
                "Broker \(other.id) is already registered with directory \(directory)")
        }
        return nil
    }

    /// A feature that the cluster has not finalized counts as finalized at level 0.
    private func validationError(aboutFeatures finalized: [String: Int16]) -> ClusterError? {
        guard features.contains(where: { $0.name == SupportedFeature.metadataVersion }) else {
            return .invalidRegistration(
                "Request features do not contain '\(SupportedFeature.metadataVersion)'")
        }
        for name in Set(features.map(\.name)).union(finalized.keys).sorted() {
            var level = finalized[name, default: 0]
            // This controller works as at the level that will replace a retired one.
            if name == SupportedFeature.clusterVersion, level > 0 {
                level = max(level, SupportedFeature.oldestClusterVersion)
            }
            let versions = features.versions(of: name)
            guard !versions.contains(level) else { continue }
            return .unsupported(
                "Unable to register because the broker does not support finalized version \(level) "
                    + "of \(name). The broker wants a version between \(versions.lowerBound) and "
                    + "\(versions.upperBound), inclusive.")
        }
        return nil
    }
}
