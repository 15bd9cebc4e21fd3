import ClusterMetadata
import Configuration
import KafkaClient

extension Migration {
    /// Levels of `metadata.version`: the first with directory ids, and the last of Kafka 4.0, of 4.2 and of 4.4.
    private static let levels: (lowest: Int16, ofOldestKafka: Int16, ofTriedKafka: [Int16]) = (
        17, 25, [29, 33]
    )
    private static let orMirror: String = "or copy the cluster with `strom mirror`."

    /// What prevents the replacement of nodes by a program, and what it changes; the worst first.
    package func findings(towards goal: MigrationNode.Program) -> [MigrationFinding] {
        var found = MigrationFindings()
        guard usesKRaft else {
            found.add(
                .blocker, "version", "the cluster uses ZooKeeper, or is no Apache Kafka 4",
                advice: "Move it to KRaft and Kafka 4, \(Self.orMirror)")
            found.addOldClients()
            return found.all
        }
        guard phase != .finished else { return [] }
        if goal == .strom {
            checkFeatures(&found)
            checkTopics(&found)
            for node in nodes where node.program != .strom { check(node, &found) }
            found.add(
                .note, "metrics", "Strom has no JMX",
                advice: "Read its metrics by Prometheus or OpenTelemetry.")
        }
        checkRedundancy(&found)
        return found.all
    }

    /// Whether the cluster can do without any one node.
    private func checkRedundancy(_ found: inout MigrationFindings) {
        for node in nodes where node.state != .caughtUp {
            found.add(
                .blocker, "health", "not all nodes have caught up",
                of: "node \(node.id): \(node.state.rawValue)",
                advice: "`strom migrate status` shows what to do.")
        }
        for name in hiddenTopics {
            found.add(
                .blocker, "rights", "this user cannot check some topics", of: name,
                advice: "It needs DESCRIBE and DESCRIBE_CONFIGS on all topics.")
        }
        if voterCount < 3 {
            found.add(
                .blocker, "quorum",
                "a quorum of \(Count.of(voterCount, "voter")) cannot do without one",
                advice: hasDynamicVoters
                    ? "Start three controllers, and use `strom cluster add-voter`."
                    : "Raise kraft.version to 1 and add voters until there are three, \(Self.orMirror)"
            )
        }
        for (name, partition) in partitions {
            if partition.replicas.count == 1 {
                found.add(
                    .blocker, "replicas", "topics with one replica would lose their records",
                    of: name.topic,
                    advice: "`strom topic reassign TOPIC --replicas 3` adds replicas.")
            } else if partition.replicas.count <= topics[name.topic]?.minInSync ?? 1 {
                found.add(
                    .blocker, "replicas", "topics would refuse acks=all while a node is replaced",
                    of: name.topic,
                    advice: "Add a replica, or lower their min.insync.replicas.")
            }
        }
    }

    private func checkFeatures(_ found: inout MigrationFindings) {
        let supported = SupportedFeature.announced(isMigrating: true)
        for feature in features where feature.finalized > 0 {
            let level = "\(feature.name) \(feature.finalized)"
            if feature.name == SupportedFeature.metadataVersion,
                feature.finalized < Self.levels.lowest
            {
                found.add(
                    .blocker, "features", "\(level) is below \(Self.levels.lowest)",
                    advice: "`strom cluster upgrade --release-version 4.0` raises it.")
            } else if !supported.contains(where: {
                $0.name == feature.name && $0.versions.contains(feature.finalized)
            }) {
                found.add(
                    .blocker, "features", "Strom does not support \(level)",
                    advice: "Lower it with `strom cluster downgrade`, \(Self.orMirror)")
            }
        }
    }

    private func checkTopics(_ found: inout MigrationFindings) {
        for name in topics.keys.sorted() {
            for (key, value) in (topics[name]?.overrides ?? [:]).sorted(by: { $0.key < $1.key }) {
                if key == "remote.storage.enable", value.lowercased() == "true" {
                    found.add(
                        .blocker, "tiering", "Strom cannot read the segments that Kafka has tiered",
                        of: name,
                        advice: "Turn tiering off, which deletes them, \(Self.orMirror)")
                }
                do {
                    let row = try TopicSettings.known(key)
                    _ = try row.check(value)
                    found.noteIfIgnored(row, value)
                } catch {
                    found.add(
                        .warning, "settings", error.message, of: name,
                        advice: "Strom does not apply this setting of a topic.")
                }
            }
        }
    }

    private func check(_ node: MigrationNode, _ found: inout MigrationFindings) {
        let name = "node \(node.id)"
        guard let features = node.features else {
            guard node.state == .caughtUp else { return }
            return found.add(
                .blocker, "rights", "controllers run, but do not answer this command", of: name,
                advice: MigrationStep.reachingControllers)
        }
        let newest = features.first { $0.name == SupportedFeature.metadataVersion }?.highest ?? 0
        if newest < Self.levels.ofOldestKafka {
            found.add(
                .blocker, "version", "Kafka is older than 4.0", of: name,
                advice: "Upgrade it, \(Self.orMirror)")
            found.addOldClients()
        } else if !Self.levels.ofTriedKafka.contains(newest) {
            found.add(
                .warning, "version", "Kafka is not 4.2 or 4.4, with which the migration was tested",
                of: name,
                advice: "Try it on a cluster for tests first.")
        }
        for directory in node.directories
        where directory.replicas.map({ $0.byteCount }).total ?? 0 > directory.usableBytes ?? .max {
            found.add(
                .warning, "disks", "there is no room for a second copy of the replicas",
                of: "\(name): \(directory.path)",
                advice: "Put Strom's data directory on another disk.")
        }
        guard let settings = node.settings else {
            return found.add(
                .blocker, "rights", "settings and plug-ins cannot be checked", of: name,
                advice: "This user needs DESCRIBE_CONFIGS on the cluster.")
        }
        NodeSettingsReview(node: name, settings: settings).check(&found)
        let key = "controller.quorum.bootstrap.servers"
        if hasDynamicVoters, case let servers?? = settings[key],
            node.endpoint?.hasSuffix("://\(servers)") == true
        {
            found.add(
                .warning, "settings", "\(key) names only the node itself", of: name,
                advice: "Name the other controllers for Strom, so that it finds the cluster.")
        }
    }
}

extension MigrationFindings {
    /// Kafka's protocol does not tell which versions the clients use, so the finding says where to look.
    fileprivate mutating func addOldClients() {
        add(
            .warning, "clients",
            "Strom and Kafka 4 disconnect clients that use the oldest versions of requests",
            advice: "Find them with Kafka's metric DeprecatedRequestsPerSec, and upgrade them. "
                + "Strom logs each one with reason=unsupported-version.")
    }
}
