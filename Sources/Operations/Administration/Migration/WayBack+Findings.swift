import ClusterMetadata
import Configuration
import KafkaClient
import Security

extension WayBack {
    /// What a topic loses with the settings that have one of the prefixes.
    private typealias Loss = (prefixes: [String], check: String, sentence: String, advice: String)

    /// The losses, of which the first that fits counts.
    ///
    /// A setting that Kafka lacks and no row has is reported by its name and summary.
    private static let losses: [Loss] = [
        (
            [TopicSettings.mergeName], "tables", "Kafka merges no changes into tables",
            "The rows are copied. Let a stream processor merge new changes, or write whole rows."
        ),
        (
            [TopicSettings.lakeName], "lake", "Kafka writes no lake tables",
            "Their files stay in the store. Register them in another catalog, and let a connector write them."
        ),
        (
            [TopicSettings.mirrorName], "mirror", "topics are still copies of another cluster's",
            "Copy their originals instead, or keep `strom mirror` running until the end."
        ),
        (
            [
                "strom.table.", "strom.key", IndexedField.setting, TopicSettings.changesName,
                TopicSettings.deletesName,
            ], "tables", "Kafka has no tables, lookups or rules for keys",
            "The records are copied. Programs that use Strom's HTTP API or connectors must read them as topics."
        ),
        (
            ["confluent.", "strom.payload.", TopicSettings.rowValidationName], "validation",
            "Kafka validates no records", "It accepts whatever producers write."
        ),
        (
            ["diskless.", "strom.diskless.", "remote.storage.enable"], "storage",
            "Kafka cannot read Strom's object store",
            "All records are copied to Kafka's disks, so give it room for them."
        ),
    ]

    /// What would make the copy wrong, and what is lost; the worst first.
    package var findings: [MigrationFinding] {
        var found: MigrationFindings = MigrationFindings()
        if hidesTopics {
            found.add(
                .blocker, "rights", "this user cannot check some topics",
                advice: "It needs DESCRIBE and DESCRIBE_CONFIGS on all topics.")
        }
        for topic in topics {
            checkRecords(of: topic, &found)
            checkSettings(of: topic, &found)
        }
        for id in prepared {
            found.add(
                .blocker, "transactions", "the copy would stop at prepared transactions", of: id,
                advice: "Let their producers commit or abort them.")
        }
        checkGroups(&found)
        checkAccess(&found)
        checkBrokers(&found)
        return found.all
    }

    private func checkRecords(of topic: Topic, _ found: inout MigrationFindings) {
        // No setting of MirrorMaker changes these rules of its IdentityReplicationPolicy.
        if topic.name.hasPrefix("__") || topic.name.hasPrefix(".")
            || topic.name.hasSuffix("heartbeats")
        {
            found.add(
                .blocker, "names", "MirrorMaker would skip or rename topics", of: topic.name,
                advice:
                    "Use names that neither begin with __ or a dot nor end with heartbeats, and delete these topics."
            )
        }
        if topic.servesMovedKeys {
            found.add(
                .blocker, "rescaling", "the copy would keep the old rows of moved keys",
                of: topic.name,
                advice: "Wait until compaction has removed them from their old partitions.")
        }
        if topic.settings[TopicSettings.replacementName] != nil {
            found.add(
                .blocker, "tables", "tables are being replaced", of: topic.name,
                advice: "Let the load end, or repeat it.")
        }
        if topic.hasDeletedRows {
            found.add(
                .warning, "deletions", "the copy can have the records of deleted rows",
                of: topic.name,
                advice:
                    "If they must not return, load the output of `strom table read` into a new table, and move that."
            )
        }
        if topic.hasRowsOnlyInLake {
            found.add(
                .warning, "lake", "only the lake has the oldest rows of some topics",
                of: topic.name, advice: "They are not copied, so keep the files of these tables.")
        }
        let isTimed: Bool =
            topic.settings["message.timestamp.type"] != nil
            || topic.settings["message.timestamp.before.max.ms"] != nil
        if isTimed {
            found.add(
                .warning, "timestamps", "Kafka would replace or refuse the times of old records",
                of: topic.name,
                advice:
                    "Leave message.timestamp.type and message.timestamp.before.max.ms out of the file until the copy is complete."
            )
        }
    }

    private func checkSettings(of topic: Topic, _ found: inout MigrationFindings) {
        for name in topic.settings.keys.sorted() {
            if let loss = Self.losses.first(where: { $0.prefixes.contains(where: name.hasPrefix) })
            {
                found.add(.warning, loss.check, loss.sentence, of: topic.name, advice: loss.advice)
            } else if !Setting.isKafkas(name) {
                found.add(
                    .warning, "settings", "Kafka lacks \(name)", of: topic.name,
                    advice: TopicSettings.row(name)?.summary ?? "This version does not know it.")
            }
        }
    }

    private func checkGroups(_ found: inout MigrationFindings) {
        for group in groups where group.isShare || group.type == "streams" {
            found.add(
                .warning, "groups", "MirrorMaker copies no share groups or streams groups",
                of: group.id,
                advice:
                    "Let them read everything. In Kafka, give them their settings, and reset them to the end."
            )
        }
        for name in groupSettings where !Setting.isKafkas(name) {
            found.add(
                .warning, "groups", "Kafka lacks some settings of groups", of: name,
                advice: "docs/reference/configuration.md describes each.")
        }
    }

    private func checkAccess(_ found: inout MigrationFindings) {
        for acl in acls where acl.canBeDormant {
            let subject: String = acl.namesGroup ? acl.principal : acl.host
            let kind: String =
                acl.namesGroup ? "Kafka knows no groups" : "Kafka before 4.4 knows no networks"
            let denies: Bool = acl.permission == .deny
            found.add(
                denies ? .blocker : .warning, "acls",
                "\(kind), so \(denies ? "a DENY would deny" : "an ALLOW would allow") nothing",
                of: subject,
                advice: "Replace it by ACLs for \(acl.namesGroup ? "users" : "addresses").")
        }
        for user in users {
            found.add(
                .warning, "users", "passwords cannot be copied", of: user,
                advice: "Give these users their passwords in Kafka.")
        }
    }

    private func checkBrokers(_ found: inout MigrationFindings) {
        if hasSchemas {
            found.add(
                .warning, "schemas", "Kafka has no schema registry",
                advice:
                    "Start one that reads Confluent's format on the copy of \(SchemasTopic.name).")
        }
        if brokerSettings.contains("strom.admin.listener") {
            found.add(
                .warning, "http", "Kafka has no HTTP API, console or metrics for Prometheus",
                advice: "Programs that use them need other servers.")
        }
        for name in brokerSettings.sorted() {
            let isKafkas: Bool = Setting.isKafkas(name)
            found.add(
                .note, "settings",
                isKafkas
                    ? "the brokers' settings are not copied"
                    : "Kafka lacks some settings of brokers",
                of: name,
                advice: isKafkas
                    ? "Set those that you need in Kafka."
                    : "docs/reference/configuration.md describes each.")
        }
        found.add(
            .note, "durability", "Kafka acknowledges records before they are on a disk",
            advice: "Give topics three replicas in different racks, and min.insync.replicas=2.")
    }
}
