package import Bytes
package import Configuration

/// A broker as the cluster knows it.
package struct BrokerImage: Sendable, Equatable {
    package let id: Int32
    /// Which of the broker's incarnations this is: drawn at each start.
    package let incarnation: Uuid
    /// The offset of the registration in the metadata log; an older one is refused (KIP-841).
    package let epoch: Int64
    package let endpoints: [Endpoint]
    package let rack: String?
    /// Where it relays the clients of its rack to other brokers.
    package let relayPorts: RelayPorts
    /// What it has told the controller of its own settings.
    package let settings: RegisteredSettings
    /// The identifiers of its data directories that work.
    package internal(set) var directories: [Uuid]
    /// Those of its data directories that get no new replicas (KIP-1066).
    package internal(set) var cordonedDirectories: [Uuid]
    /// The versions of the cluster's features that it can do.
    package let features: [SupportedFeature]
    /// A fenced broker leads nothing and is told to no client.
    package internal(set) var isFenced: Bool
    package internal(set) var isInControlledShutdown: Bool
    /// Why the controller holds it out; fencing ends that.
    package internal(set) var heldOut: HoldReason?

    package init(
        id: Int32, incarnation: Uuid, epoch: Int64, endpoints: [Endpoint], rack: String?,
        directories: [Uuid], features: [SupportedFeature], isFenced: Bool,
        isInControlledShutdown: Bool, cordonedDirectories: [Uuid] = [],
        relayPorts: RelayPorts = RelayPorts(), settings: RegisteredSettings = RegisteredSettings()
    ) {
        self.id = id
        self.incarnation = incarnation
        self.epoch = epoch
        self.endpoints = endpoints
        self.rack = rack
        self.relayPorts = relayPorts
        self.settings = settings
        self.directories = directories
        self.cordonedDirectories = cordonedDirectories
        self.features = features
        self.isFenced = isFenced
        self.isInControlledShutdown = isInControlledShutdown
    }

    /// Whether it can lead, and gets new partitions.
    package var isUsable: Bool { !isFenced && !isInControlledShutdown }

    /// Whether all of its working data directories are cordoned.
    package var isCordoned: Bool {
        !directories.isEmpty && directories.allSatisfy(cordonedDirectories.contains)
    }

    /// What ``cordonedDirectories`` must become after the broker has reported these; nil if it is right.
    package func cordonChange(after reported: [Uuid]) -> [Uuid]? {
        let wanted: [Uuid] = directories.filter(reported.contains)
        return Set(wanted) == Set(cordonedDirectories) ? nil : wanted
    }

    /// Whether Apache Kafka runs there: it knows none of Strom's features.
    package var isOfKafka: Bool { !features.contains { $0.name.hasPrefix("strom.") } }

    /// The endpoint of a listener.
    package func endpoint(named name: String) -> Endpoint? {
        endpoints.first { $0.name == name }
    }
}

/// Where a broker can be reached, for one of its listeners.
package struct Endpoint: Sendable, Hashable {
    /// The listener's name, such as `PLAINTEXT`.
    package let name: String
    /// Empty if each client is given the address that it connected to.
    package let host: String
    package let port: UInt16
    /// Kafka's number of the security protocol: 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL.
    package let securityProtocol: Int16

    package init(name: String, host: String, port: UInt16, securityProtocol: Int16) {
        self.name = name
        self.host = host
        self.port = port
        self.securityProtocol = securityProtocol
    }
}

/// The versions of a feature that a broker can do.
package struct SupportedFeature: Sendable, Hashable {
    package let name: String
    package let versions: ClosedRange<Int16>

    package init(name: String, versions: ClosedRange<Int16>) {
        self.name = name
        self.versions = versions
    }

    /// A feature as the wire has it; nil where the lowest version is above the highest.
    package init?(name: String, _ lowest: Int16, _ highest: Int16) {
        guard lowest <= highest else { return nil }
        self.init(name: name, versions: lowest...highest)
    }

    /// Which records the metadata log may hold.
    package static let metadataVersion = "metadata.version"
    /// From this level on brokers name their data directories (3.7-IV2).
    package static let metadataVersionWithDirectories: Int16 = 17
    /// From this level on data directories can be cordoned (4.3-IV0).
    package static let metadataVersionWithCordons: Int16 = 30
    /// From this level on controllers can be unregistered (4.4-IV2).
    package static let metadataVersionWithUnregistration: Int16 = 33
    /// Which protocols groups may speak: 1 has KIP-848.
    package static let groupVersion = "group.version"
    /// Level 1 has share groups (KIP-932); at 2 Kafka writes dead letters, as Strom does at 1 (KIP-1191).
    package static let shareVersion = "share.version"
    /// Level 1 has streams groups (KIP-1071).
    package static let streamsVersion = "streams.version"

    /// What transactions can do: 2 gives each an epoch of its own (KIP-890).
    package static let transactionVersion = "transaction.version"

    /// At level 1 the controller keeps the replicas that can lead without being in sync (KIP-966).
    package static let eligibleLeaders = "eligible.leader.replicas.version"

    /// At level 1 the metadata log says what the object store holds of partitions; at 2 manifests have pages.
    ///
    /// The controller finalizes it with the next segment there, so that a cluster without tiered storage can go back
    /// to Apache Kafka.
    package static let tierVersion = "strom.tier.version"
    /// The level of ``tierVersion`` that this build writes.
    package static let newestTierVersion: Int16 = 2

    /// Above level 0 nodes use records and requests of Strom's own; level 4 is that of version 0.5.0.
    ///
    /// Level 5 has created tables, and the rules that keep their rows right. Level 6 counts the traps of tables' jobs.
    package static let clusterVersion = "strom.cluster.version"
    /// The levels of ``clusterVersion`` that the controller replaces by ``oldestClusterVersion``.
    package static let retiredClusterVersions: Range<Int16> = 1..<oldestClusterVersion
    /// The lowest level of ``clusterVersion`` above 0 at which this build works.
    package static let oldestClusterVersion: Int16 = 4
    /// The highest level of ``clusterVersion`` that this build knows.
    package static let newestClusterVersion: Int16 = 6

    /// At level 1 every leader validates the schemas of records; an older one would ignore the settings.
    ///
    /// The controller finalizes it with the first topic that validates.
    package static let validationVersion = "strom.validation.version"

    /// At level 1 topics can be tables, and the metadata log has their pointers.
    ///
    /// The controller finalizes it with the first setting for a table, and level 2 with the first upsert table.
    package static let lakeVersion = "strom.lake.version"

    /// At level 1 topics can be diskless; the controller finalizes it with the first such topic.
    package static let disklessVersion: String = "strom.diskless.version"

    /// What this build can do, as ApiVersions tells it.
    package static let ofThisBuild = [
        SupportedFeature(name: metadataVersion, versions: 7...33),
        SupportedFeature(name: groupVersion, versions: 0...1),
        SupportedFeature(name: transactionVersion, versions: 0...2),
        SupportedFeature(name: eligibleLeaders, versions: 0...1),
        SupportedFeature(name: shareVersion, versions: 0...2),
        SupportedFeature(name: streamsVersion, versions: 0...1),
        SupportedFeature(name: lakeVersion, versions: 0...2),
        SupportedFeature(name: tierVersion, versions: 0...newestTierVersion),
        SupportedFeature(name: clusterVersion, versions: 0...newestClusterVersion),
        SupportedFeature(name: validationVersion, versions: 0...1),
        SupportedFeature(name: disklessVersion, versions: 0...1),
    ]

    /// What the controller finalizes when it is first needed; an upgrade leaves it at level 0.
    package static let finalizedByFirstUse = [
        tierVersion, validationVersion, lakeVersion, disklessVersion,
    ]

    /// How the quorum names its voters: at level 1 they are records of the metadata log (KIP-853).
    ///
    /// The quorum finalizes it, not the controller.
    package static let kraftVersion = SupportedFeature(name: "kraft.version", versions: 0...1)

    /// The feature levels that a new cluster finalizes, as does a single broker that starts on an older directory.
    package static let finalizedAtBirth: [(name: String, level: Int16)] = [
        (metadataVersion, usualMetadataVersion), (groupVersion, 1), (transactionVersion, 2),
        (eligibleLeaders, 1),
        (shareVersion, usualShareVersion), (streamsVersion, 1),
        (clusterVersion, newestClusterVersion),
    ]

    /// The levels above which a cluster goes only on request: those of Kafka 4.3, and the highest of version 0.5.0.
    ///
    /// Kafbat UI takes a `metadata.version` that it does not know for a very old one, and then overwrites the settings of topics.
    package static let usualLevels: [String: Int16] = [
        metadataVersion: usualMetadataVersion, shareVersion: usualShareVersion,
    ]
    private static let usualMetadataVersion: Int16 = 30
    private static let usualShareVersion: Int16 = 1
}

extension [SupportedFeature] {
    /// The versions of a feature; 0 alone where it is not known.
    package func versions(of name: String) -> ClosedRange<Int16> {
        first { $0.name == name }?.versions ?? 0...0
    }
}
