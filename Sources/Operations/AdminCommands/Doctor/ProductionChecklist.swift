import Administration
import struct ClusterMetadata.SupportedFeature
import Commands
import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyedTables
import Security
import Telemetry

/// The checks of `strom doctor --production`, which follow docs/how-to/production.md.
///
/// A finding has failed if it risks acknowledged records or leaves the cluster open, and is a warning otherwise.
struct ProductionChecklist {
    private let overview: ClusterOverview
    private let review: BrokerReview
    private let topics: [String: [SettingReport]]
    private let client: KafkaClient
    private let hasQuotas: Bool
    /// An ACL by which everybody may change the ACLs.
    private let openAcl: Acl?
    /// Whether the cluster would be open to everybody without that ACL.
    private let isLastAcl: Bool
    private let mayMissTopics: Bool
    private let isTesting: Bool
    /// The tables whose rows stop expiring with `strom cluster upgrade`.
    private let growingTables: [String]
    /// The options with which a command reaches this cluster.
    private let options: String

    /// Asks the cluster for all that the checks need.
    init(_ options: ClientOptions) throws {
        let inspector = try ClusterInspector(options)
        let client: KafkaClient = try options.client()
        overview = try inspector.overview()
        let running: [Int32] = overview.nodes.filter { $0.isBroker && $0.state == .up }.map(\.id)
        let settings = Dictionary(
            uniqueKeysWithValues: try running.map { ($0, try client.configs(of: .broker($0))) })
        review = BrokerReview(brokers: settings, options: options.repeated)
        topics = try client.configs(
            nil, ofTopics: overview.topics.filter { !$0.isInternal }.map(\.name))
        isTesting = try client.connection().offers(ControlFaultsRequest.self)
        hasQuotas = try !client.quotas(of: []).isEmpty
        // A cluster without an authorizer refuses the request, and has a finding of its own.
        openAcl = (try? client.acls(matching: AclFilter()))?.first {
            $0.principal == Acl.everybody && $0.pattern.type == .cluster && $0.permission == .allow
                && $0.decides(about: .alter)
        }
        isLastAcl = try LossSurvey(by: client).losses(of: openAcl.map { [.removeAcl($0)] } ?? [])
            .joined().contains { if case .lastAcl = $0.cause { true } else { false } }
        mayMissTopics =
            inspector.mayMissTopics || topics.count < overview.topics.count { !$0.isInternal }
        growingTables =
            try client.features().level(of: SupportedFeature.clusterVersion)
            < ImpliedValues.clusterLevel
            ? options.tablesThatWillKeepRows() : []
        self.options = options.repeated
        self.client = client
    }

    /// One or more findings for each check, in the order of the page.
    var findings: [Finding] {
        let checks: [(name: String, fine: String, found: [Gap?])] = [
            ("health", "the cluster has no problem", health),
            ("nodes", "one node can fail", nodes),
            ("records", "acknowledged records are on two disks", records),
            ("topics", "no topic is less safe than the brokers' settings", ownSettings),
            ("disks", "a dead broker is replaced, and a missing disk is noticed", disks),
            ("security", "listeners have TLS and authentication, and ACLs apply", security),
            ("certificates", "no listener's certificate is about to expire", certificates),
            ("monitoring", "the brokers serve metrics", monitoring),
        ]
        let found: [Finding] = checks.flatMap { name, fine, gaps -> [Finding] in
            let all: [Finding] = gaps.compactMap { $0 }.map {
                Finding(
                    verdict: $0.verdict, check: name, sentence: $0.sentence, advice: $0.advice,
                    remedy: $0.remedy)
            }
            return all.isEmpty
                ? [Finding(verdict: .fine, check: name, sentence: fine, advice: nil)] : all
        }
        return found + [
            Finding(
                verdict: .unchecked, check: "the rest",
                sentence:
                    "machines, open files, producers' settings and backups",
                advice: "Go through them with docs/how-to/production.md.")
        ]
    }

    /// A finding without the name of its check.
    struct Gap {
        let verdict: Finding.Verdict
        let sentence: String
        let advice: String
        let remedy: Finding.Remedy
    }

    // MARK: Checks

    private var health: [Gap?] {
        let count: Int = overview.problems().count
        return [
            gap(
                if: isTesting, .failed,
                "the cluster runs with --testing, and is not for production",
                "Make a new cluster without that flag, in new data directories.",
                line: "strom serve --data-dir DIRECTORY"),
            gap(
                if: count > 0, .failed, "the cluster has \(Count.of(count, "problem"))",
                "The status says what to do.", run: "cluster status"),
            gap(
                if: mayMissTopics, .doubtful,
                "topics that you may not describe with their settings were not checked",
                "Check as a user who may describe them all.",
                run:
                    "acl add --allow USER --topic '*' --operation describe --operation describe-configs"
            ),
        ]
    }

    private var nodes: [Gap?] {
        let count: Int = overview.nodes.count(where: \.isBroker)
        let isLocal: (ClusterNode) -> Bool = {
            $0.address.map { ResourceAddress.isLoopback($0.host) } ?? false
        }
        let local: [Int32] = overview.nodes.filter(isLocal).map(\.id)
        // A cluster without volumes has one voter by design.
        let lacksVoters: Bool =
            overview.leader != nil && overview.voters.count < 3
            && !review.any("strom.metadata.in.tier") { $0 == "true" }
        return [
            count >= 3
                ? nil
                : Gap(
                    verdict: .failed, sentence: "the cluster has \(Count.of(count, "broker"))",
                    advice: "Start more on other machines, until there are three.",
                    remedy: .init(
                        command:
                            "strom serve --join \(overview.nodes.first?.address?.description ?? "HOST:PORT")"
                    )),
            gap(
                if: count >= 3 && lacksVoters, .failed,
                "the quorum has \(Count.of(overview.voters.count, "voter"))",
                "With three, one can fail.", run: "cluster add-voter NODE"),
            local.isEmpty
                ? nil
                : Gap(
                    verdict: .failed,
                    sentence: "only its own machine can reach \(review.names(of: local))",
                    advice:
                        "Give listeners and advertised.listeners a host that clients and the other nodes can reach.",
                    remedy: BrokerReview.editing),
            review.setting(
                "broker.rack", .doubtful,
                "Name each node's rack or zone, so that replicas are spread over them."
            ) { $0.isEmpty },
        ]
    }

    private var records: [Gap?] {
        [
            review.setting(
                "min.insync.replicas", .failed, to: "2",
                "An acknowledged record may be on only one disk."
            ) { $0 == "1" },
            review.setting(
                "strom.durability", .failed, to: "sync",
                "A power cut can lose acknowledged records."
            ) { $0 != "sync" },
            review.setting(
                "unclean.leader.election.enable", .failed, to: "false",
                "An election can lose records."
            ) { $0 == "true" },
            review.setting(
                "default.replication.factor", .doubtful, to: "3",
                "A topic can get fewer than three replicas."
            ) { Int($0) ?? 0 < 3 },
            review.setting(
                "auto.create.topics.enable", .doubtful, to: "false",
                "A misspelt name makes a topic."
            ) { $0 == "true" },
        ]
    }

    private var ownSettings: [Gap?] {
        func value(_ key: String, of topic: String, isOwn: Bool = false) -> String? {
            topics[topic]?.first { $0.name == key && (!isOwn || $0.isOfTopic) }?
                .value?.lowercased()
        }
        let classic: [TopicSummary] = overview.topics.filter {
            topics[$0.name] != nil && value("diskless.enable", of: $0.name) != "true"
        }
        let thin: [String] = classic.filter { $0.replicas < 3 }.map(\.name).sorted()
        var found: [Gap?] = [
            gap(
                if: !thin.isEmpty, .failed,
                "\(Count.of(thin.count, "topic")) with fewer than three replicas",
                "Records can be lost with one disk, or writes stop with one broker.",
                line: commandLine("topic reassign", names: thin, options: " --replicas 3\(options)")
            )
        ]
        found += growingTables.map { name in
            gap(
                if: true, .doubtful,
                "the table \(name) will keep its rows for ever after `strom cluster upgrade`",
                "If it gets an endless stream, give it a retention of its own.",
                run: "config set --topic=\(name) retention.ms=604800000")
        }
        for name in classic.map(\.name).sorted() {
            for (key, risky) in [
                ("min.insync.replicas", "1"), ("unclean.leader.election.enable", "true"),
                ("strom.durability", "async"),
            ] {
                found.append(
                    gap(
                        if: value(key, of: name, isOwn: true) == risky, .failed,
                        "topic \(name) has \(key)=\(risky)",
                        "It can lose acknowledged records.",
                        run: "config delete --topic=\(name) \(key)"))
            }
        }
        for name in topics.keys.sorted()
        where name != "_schemas" && value("cleanup.policy", of: name)?.contains("compact") == true
            && value("strom.keys.partitioner", of: name) == "auto"
        {
            found.append(missingPartitioner(of: name))
        }
        return found
    }

    /// Proposes the hash that has placed a sample of the topic's keys.
    private func missingPartitioner(of topic: String) -> Gap? {
        var fitting: [KeyPartitioner] = KeyPartitioner.allCases
        if let leaders = try? TopicLeaders(of: topic, by: client), leaders.partitions.count > 1 {
            let count: Int = leaders.partitions.count
            try? leaders.sample(100, maxPartitions: 4) { partition, _, record in
                guard record.value != nil else { return }
                fitting = fitting.filter {
                    PartitionKeyFilter($0, partition: partition, of: count).has(record)
                }
            }
        }
        let evidence: String =
            switch fitting.count {
            case 0: "No single hash fits a sample of its keys."
            case 1: "A sample of its keys fits \(fitting[0])."
            default: "Name murmur2 for Java's producers, or crc32 for librdkafka's."
            }
        return gap(
            if: true, .doubtful, "the compacted topic \(topic) has no strom.keys.partitioner",
            "A key can get two rows. \(evidence)",
            line: fitting.first.map {
                "strom config set --topic=\(topic) strom.keys.partitioner=\($0)\(options)"
            }
                ?? commandLine("topic repair-keys", topic, options: " --dry-run\(options)"))
    }

    private var disks: [Gap?] {
        [
            review.setting("strom.balance", .doubtful, to: "on", "Nothing replaces a dead broker.")
            {
                $0 != "on"
            },
            // The brokers of a cluster without volumes begin empty at each start.
            review.any("strom.metadata.in.tier") { $0 == "true" }
                || !review.any("strom.data.marker", has: \.isEmpty)
                ? nil
                : review.setting(
                    "strom.require.data", .doubtful, to: "true",
                    "A broker without its disk begins empty."
                ) { $0 == "false" },
        ]
    }

    private var security: [Gap?] {
        let open: [Int32] = review.brokers.keys.sorted().filter {
            !review.openListeners(of: $0).isEmpty
        }
        let names: String = Set(open.flatMap(review.openListeners)).sorted().joined(separator: ", ")
        return [
            open.isEmpty
                ? nil
                : Gap(
                    verdict: .failed,
                    sentence:
                        "listeners of \(review.names(of: open)) lack TLS or authentication: \(names)",
                    advice:
                        "Give each SASL_SSL, or SSL with ssl.client.auth=required, as examples/secure.properties shows.",
                    remedy: BrokerReview.editing),
            review.setting(
                "authorizer.class.name", .failed,
                "Every client may do everything. Set it to org.apache.kafka.metadata.authorizer.StandardAuthorizer, "
                    + "and put the nodes' user and your own into super.users."
            ) { $0.isEmpty },
            review.setting(
                "super.users", .failed,
                "An unauthenticated client may do everything. Give the nodes credentials, and remove User:ANONYMOUS."
            ) {
                $0.contains("user:anonymous")
            },
            review.setting(
                "allow.everyone.if.no.acl.found", .doubtful, to: "false",
                "A resource without an ACL is open to all."
            ) { $0 == "true" },
            review.setting(
                "strom.admin.listener", .doubtful,
                "Metrics and the console are not encrypted. Use HTTPS://."
            ) {
                listItems($0).contains { $0.hasPrefix("http://") && !BrokerReview.isLocal($0) }
            },
            review.setting(
                "strom.admin.metrics.open", .doubtful, to: "false",
                "Everybody who can connect reads the names of all topics and groups."
            ) { $0 == "true" },
            gap(
                if: openAcl != nil, .failed,
                "every user may alter the cluster, and so give themselves any right",
                "Allow that only to administrators."
                    + (isLastAcl
                        ? " Set ADMIN to the name of one, because a cluster without any ACL is open to all."
                        : ""),
                run: (isLastAcl
                    ? "acl add --allow \"${ADMIN:?}\" --cluster --operation all\(options) && strom "
                    : "")
                    + "acl delete --allow '*' --cluster --operation \(openAcl?.operation.description.lowercased() ?? "")"
            ),
            gap(
                if: !hasQuotas, .doubtful, "no client has a quota",
                "One client can take a broker from all others.",
                run: "quota set --default-user request_percentage=200"),
        ]
    }

    private var certificates: [Gap?] {
        // One that has expired raises the same kind of alert as an identity provider without keys.
        overview.problems().filter {
            $0.kind == NodeAlert.Kind.expiringCertificate.rawValue
                || $0.kind == NodeAlert.Kind.refusedClients.rawValue
                    && $0.sentence.contains("the certificate of the listener")
        }.map {
            gap(if: true, .failed, $0.sentence, $0.advice, run: "cluster status")
        }
    }

    private var monitoring: [Gap?] {
        [
            review.setting(
                "strom.admin.listener", .doubtful,
                "Prometheus gets no metrics, so no alert fires. Set it to HTTPS://:9644."
            ) { $0.isEmpty }
        ]
    }

    private func gap(
        if isWrong: Bool, _ verdict: Finding.Verdict, _ sentence: String, _ advice: String,
        run words: String
    ) -> Gap? {
        gap(if: isWrong, verdict, sentence, advice, line: "strom \(words)\(options)")
    }

    private func gap(
        if isWrong: Bool, _ verdict: Finding.Verdict, _ sentence: String, _ advice: String,
        line: String
    ) -> Gap? {
        isWrong
            ? Gap(
                verdict: verdict, sentence: sentence, advice: advice, remedy: .init(command: line))
            : nil
    }
}
