import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import Telemetry

extension ClusterOverview {
    /// The problems that an operator should fix, causes before their effects.
    ///
    /// `options` are appended to each suggested command, so that it reaches the same brokers.
    package func problems(options: String = "") -> [ClusterProblem] {
        HealthCheck.allCases.flatMap { problems(failing: $0, options) }
    }

    private func problems(failing check: HealthCheck, _ options: String) -> [ClusterProblem] {
        switch check {
        case .leader: leader == nil ? [missingLeader] : []
        case .absentNodes: nodes.filter(\.isAbsent).compactMap { problem(of: $0, options) }
        case .alertsOfNodes: alerts.flatMap(\.problems).filter { $0.node != nil }
        case .brokenLinks: links.problems
        case .runningNodes: nodes.filter { !$0.isAbsent }.compactMap { problem(of: $0, options) }
        case .alertsOfPartitions:
            Self.distinct(alerts.flatMap(\.problems).filter { $0.node == nil })
        case .stalledPartitions:
            outage(
                of: stalledPartitions, "with an in-sync replica that cannot reach the leader",
                advice: "Writes with acks=all wait until the link works again, or until one of the "
                    + "two has left the in-sync set.", options)
        case .minInSyncReplicas:
            outage(
                of: writes.refusing, "below min.insync.replicas",
                advice: "Writes with acks=all fail until more replicas are in sync.", options)
        case .failedPartitions:
            outage(
                of: failedPartitions, "offline on running brokers",
                advice: "The broker's log names the damaged file or the failed disk.", options)
        case .strandedPartitions:
            outage(
                of: strandedPartitions, "without a replica that has all records",
                advice:
                    "Start the brokers that were in sync. If their disks are lost, "
                    + "`strom topic elect TOPIC --unclean` continues with the records that are left, "
                    + "and loses the others for good.",
                options)
        case .lostPartitions:
            outage(
                of: lostPartitions, "without a broker",
                advice:
                    "Their brokers were unregistered. Delete the topic and create it again; that also "
                    + "deletes the records of its other partitions.",
                options)
        case .heldOutBrokers: risks.filter(explainsMissingReplicas)
        case .inSyncReplicas:
            outage(
                of: underReplicated, "with a replica that is not in sync",
                advice:
                    "A broker that has just started catches up by itself; otherwise its log says why. "
                    + "`strom cluster drain ID` replaces the replicas of an unregistered one.",
                options)
        case .voters: voters.count == 2 ? [twoVoters(options)] : []
        }
    }

    private var risks: [ClusterProblem] { Self.distinct(alerts.flatMap(\.risks)) }

    /// Shows once what several nodes report, such as a paused job.
    private static func distinct(_ problems: [ClusterProblem]) -> [ClusterProblem] {
        var seen: Set<String> = []
        return problems.filter { seen.insert($0.sentence).inserted }
    }

    /// A broker that is held out is a problem only while partitions lack it, and no other problem says why.
    private func explainsMissingReplicas(_ risk: ClusterProblem) -> Bool {
        risk.kind == NodeAlert.Kind.heldOutBroker.rawValue && !underReplicated.isEmpty
    }

    /// Work in progress, and changes that would make a healthy cluster safer.
    package func suggestions(options: String = "") -> [ClusterProblem] {
        risks.filter { !explainsMissingReplicas($0) }
            + outage(
                of: moving, "moving to other brokers",
                advice:
                    "`strom topic reassign` shows the moves, and cancels one that does not end.",
                options)
            + modes(options) + moreReplicas(options) + moreCopies(options) + upgrade(options)
            + racks(options) + alerts.compactMap(\.strays)
    }

    /// Reports a broker that cannot reach its own advertised address.
    ///
    /// The HTTP API inspects the cluster from inside a broker, so it would not notice that otherwise.
    package func deadAddress(of broker: Int32) -> [ClusterProblem] {
        guard let address = nodes.first(where: { $0.id == broker })?.address,
            !KafkaClient.isListening(at: address)
        else { return [] }
        return [
            ClusterProblem(
                node: broker, sentence: "node \(broker) cannot reach its own address \(address)",
                advice: "If Kafka's clients cannot either, correct its advertised.listeners.")
        ]
    }

    private func moreCopies(_ options: String) -> [ClusterProblem] {
        guard let first = writes.singleCopyTopics.first else { return [] }
        let count = writes.singleCopyTopics.count
        return [
            ClusterProblem(
                node: nil,
                sentence: (count == 1 ? "topic \(first) has" : "\(count) topics have")
                    + " three replicas, but min.insync.replicas is 1",
                advice: "While two replicas are away, acks=all is acknowledged with one copy. "
                    + "With 2 such writes fail; a topic with two replicas then needs both.",
                commands: [
                    .init(
                        purpose: "require two copies",
                        line: "strom config set --broker all min.insync.replicas=2\(options)")
                ])
        ]
    }

    private func upgrade(_ options: String) -> [ClusterProblem] {
        guard !isMigrating else { return [.openMigration(options)] }
        let gains = [
            (
                name: SupportedFeature.clusterVersion,
                text: "Until then, some safeguards of this version are off. "
            ),
            (name: SupportedFeature.shareVersion, text: "Share groups can read topics as queues. "),
        ].filter { upgradableFeatures.contains($0.name) }
        guard let first = gains.first else { return [] }
        return [
            ClusterProblem(
                node: nil, sentence: "the cluster has not raised \(first.name)",
                advice: gains.map(\.text).joined()
                    + "Older versions of Strom cannot join afterwards.",
                commands: [
                    .init(
                        purpose: "when all nodes run this version",
                        line: "strom cluster upgrade\(options)")
                ])
        ]
    }

    private func moreReplicas(_ options: String) -> [ClusterProblem] {
        guard !singleTopics.isEmpty else { return [] }
        let names = Array(singleTopics.prefix(20))
        let sentence =
            singleTopics.count == 1
            ? "topic \(names[0]) has one replica only"
            : "\(singleTopics.count) topics have one replica only"
        return [
            ClusterProblem(
                node: nil, sentence: sentence,
                advice: "They are offline while their broker is, and lost with its disk.",
                commands: [
                    .init(
                        purpose: singleTopics.count > 20 ? "replicate the first 20" : "replicate",
                        line: commandLine(
                            "topic reassign", names: names,
                            options: " --replicas \(min(3, usableBrokers))\(options)"))
                ])
        ]
    }

    private var missingLeader: ClusterProblem {
        if let node = nodes.first(where: { $0.id == informedBroker }), let address = node.address {
            return ClusterProblem(
                node: nil,
                sentence:
                    "the node that was asked does not reach the leader, so this status is old",
                advice: "Check its network to the voters. Node \(node.id), at \(address), "
                    + "reaches the leader and has the present status.")
        }
        let down = nodes.filter(\.isAbsent).map { "\($0.id)" }
        let names = down.joined(separator: ", ")
        let cause: String =
            down.isEmpty
            ? "no node leads, or the node that was asked gets no answer from the leader"
            : "\(down.count == 1 ? "node \(names) is" : "nodes \(names) are") down, and no node leads"
        let first: String = down.isEmpty ? "Ask another node." : "Start the nodes that are down."
        return ClusterProblem(
            node: nil, sentence: "\(cause): topics and settings cannot be changed",
            advice: "\(first) A majority of the voters must run and reach "
                + "each other. If a majority has lost its metadata, stop a node that still has it "
                + "and run `strom cluster recover` there. That loses the changes which it lacks.")
    }

    private func problem(of node: ClusterNode, _ options: String) -> ClusterProblem? {
        guard !node.hasNewDirectory else {
            return ClusterProblem(
                node: node.id,
                sentence: "node \(node.id) has a new data directory, and its vote belongs to the "
                    + "old one",
                advice: "Let the new one vote.",
                commands: [
                    .init(
                        purpose: "replace the vote",
                        line: "strom cluster remove-voter \(node.id)\(options)"
                            + " && strom cluster add-voter \(node.id)\(options)")
                ])
        }
        switch node.state {
        case .up: return nil
        case .behind where node.isUnheard, .fenced where node.isUnheard:
            return ClusterProblem(
                node: node.id,
                sentence: "node \(node.id) runs, but the controller does not hear from it",
                advice: "Check its log, and the network from it to "
                    + (leader.map { "node \($0)." } ?? "the voters."))
        case .behind:
            return ClusterProblem(
                node: node.id,
                sentence: "node \(node.id) is \(Count.of(Int(node.lag ?? 0), "record")) behind",
                advice: "It catches up by itself. If it does not, check its log, disk and network.")
        case .fenced:
            return ClusterProblem(
                node: node.id, sentence: "node \(node.id) runs, but clients cannot use it",
                advice: "It is starting or stopping, or its disk is full. Its log says which.")
        case .unreachable:
            return ClusterProblem(
                node: node.id,
                sentence:
                    "node \(node.id) does not answer at \(node.address?.description ?? "its address")",
                advice:
                    "If it runs, set its advertised.listeners to an address at which others reach it."
            )
        case .down: return loss(of: node, options)
        }
    }

    private func loss(of node: ClusterNode, _ options: String) -> ClusterProblem {
        let partitions =
            node.solePartitions == 0
            ? "" : ", and \(Count.of(node.solePartitions, "partition")) with it"
        let sentence = "node \(node.id) is down\(partitions)"
        let isStateless: Bool =
            node.isVoter == false && node.partitions == 0
            && alerts.contains { !$0.disklessTopics.isEmpty }
        let restart =
            "Start it again with the options \(isStateless ? "" : "and the data directory ")that it had."
        // The count lacks the topics that the user may not describe.
        let price =
            node.awaitingPartitions == 0
            ? "; that gives up any records which only it has"
            : "; that gives up the records which only it has, in "
                + Count.of(node.awaitingPartitions, "partition")
        guard !hasNamedVoters || node.isVoter != true else {
            return ClusterProblem(
                node: node.id, sentence: sentence,
                advice: "\(restart) If its disk is lost, start it with an empty one\(price).")
        }
        let isLost: Bool =
            node.isVoter == false && alerts.contains { $0.lostVoters.contains(node.id) }
        let steps: [String] = removal(of: node).map { "strom cluster \($0) \(node.id)\(options)" }
        return ClusterProblem(
            node: node.id, sentence: sentence,
            advice: isLost
                ? "`strom cluster recover` took its vote, so it must not start with its old metadata. "
                    + "If its disk is intact, move the folder __cluster_metadata-0 out of its data directory, and let it --join. "
                    + "Otherwise let it --join with an empty data directory and node.id=\(node.id)\(price)."
                : restart,
            commands: leader == nil || steps.isEmpty
                ? []
                : [
                    .init(
                        purpose: "if its disk is lost for good\(price)",
                        line: steps.joined(separator: " && "), isLastResort: true)
                ])
    }

    /// The subcommands that remove a node which is down.
    ///
    /// Only `decommission` replaces its replicas, but it refuses a partition that no running broker has.
    private func removal(of node: ClusterNode) -> [String] {
        if node.partitions > 0, node.awaitingPartitions == 0 { return ["decommission"] }
        return (node.isVoter == true ? ["remove-voter"] : [])
            + (node.isBroker ? ["unregister"] : [])
    }

    /// One problem that names the first few partitions in a state; empty if there are none.
    func outage(
        of partitions: [String], _ state: String, advice: String, _ options: String
    ) -> [ClusterProblem] {
        guard let first = partitions.first else { return [] }
        let names =
            partitions.prefix(5).joined(separator: " ") + (partitions.count > 5 ? " ..." : "")
        return [
            ClusterProblem(
                node: nil,
                sentence: "\(Count.of(partitions.count, "partition")) \(state): \(names)",
                advice: advice,
                commands: [
                    .init(
                        purpose: "show the topic",
                        line: commandLine(
                            "topic describe", String(first.prefix { $0 != ":" }), options: options))
                ])
        ]
    }

    /// Two voters are worse than one: both must run.
    private func twoVoters(_ options: String) -> ClusterProblem {
        let candidate = nodes.first {
            $0.isVoter == false && $0.state == .up && $0.mode != .leaving
        }
        let address = nodes.first { $0.isLeader }?.address?.description ?? "HOST:PORT"
        return ClusterProblem(
            node: nil, sentence: "there are two voters, and both must run",
            advice: "Three voters allow one to fail.",
            commands: hasNamedVoters
                ? []
                : [
                    candidate.map {
                        .init(
                            purpose: "add the third",
                            line: "strom cluster add-voter \($0.id)\(options)")
                    }
                        ?? .init(
                            purpose: "on a third machine, start a node",
                            line: "strom serve --join \(address.shellWord)")
                ])
    }
}
