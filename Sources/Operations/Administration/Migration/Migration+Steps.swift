extension Migration {
    /// The next step on the way to one program on all nodes.
    ///
    /// `options` go into each command, so that it reaches the same brokers; `ownOptions` only into `strom migrate`.
    package func nextStep(
        towards goal: MigrationNode.Program, options: String = "", ownOptions: String = ""
    ) -> MigrationStep {
        guard phase != .finished else {
            return goal == .strom
                ? MigrationStep(
                    action: .done, sentence: "the cluster runs Strom, and no migration is open")
                : MigrationStep(
                    action: .blocked, sentence: "no migration is open, so Kafka cannot return",
                    advice: "Copy the topics to a new cluster of Kafka.")
        }
        if let step = vote(options) ?? wait { return step }
        if let node = nodes.first(where: { $0.program == nil }) {
            return MigrationStep(
                action: .blocked, node: node.id,
                sentence: "controller \(node.id) runs, but does not answer this command",
                advice: MigrationStep.reachingControllers)
        }
        // The leader is replaced last, so that the quorum holds only one election.
        let remaining = nodes.filter { $0.program != goal }
        let next = remaining.first { !$0.copy.isLeader } ?? remaining.first
        let findings = next == nil && usesKRaft ? [] : findings(towards: goal)
        if let worst = findings.first, worst.verdict == .blocker {
            return MigrationStep(action: .blocked, sentence: worst.summary, advice: worst.advice)
        }
        if let next {
            return replacement(of: next, warnings: findings.count { $0.verdict == .warning })
        }
        guard goal == .strom else {
            return MigrationStep(action: .done, sentence: "all nodes run Kafka")
        }
        return MigrationStep(
            action: .finish, sentence: "all nodes run Strom",
            advice: "When you no longer need the way back:",
            command: "strom migrate finish\(options)\(ownOptions)")
    }

    /// The step that gives a node its vote; it needs all voters to be caught up, but not the replicas.
    private func vote(_ options: String) -> MigrationStep? {
        let voters = nodes.filter(\.copy.isVoter)
        guard hasDynamicVoters, voters.allSatisfy({ $0.copy.isComplete && !$0.hasDiskFault }) else {
            return nil
        }
        // If the number of voters is odd, a controller without a vote is a spare and needs none.
        let removed =
            voters.count % 2 == 0
            ? nodes.first { $0.isController && !$0.copy.isVoter && $0.copy.isComplete } : nil
        guard let node = removed ?? voters.first(where: \.copy.hasNewDirectory) else { return nil }
        // Strom may yet refuse to take the place of this broker.
        guard node.state != .notServing else { return nil }
        let removal = node.copy.isVoter ? "strom cluster remove-voter \(node.id)\(options) && " : ""
        // The endpoint is quoted, because it comes from the cluster and scripts pass the command to a shell.
        let endpoint =
            node.endpoint.map { " --endpoint '\($0.filter { !$0.unicodeScalars.contains("'") })'" }
            ?? ""
        return MigrationStep(
            action: .vote, node: node.id,
            sentence: "node \(node.id) does not vote with its present data directory",
            advice: "Give it the vote:",
            command: "\(removal)strom cluster add-voter \(node.id)\(endpoint)\(options)")
    }

    /// The step of waiting for a node; nil if all nodes have caught up.
    private var wait: MigrationStep? {
        let pending = nodes.filter { $0.state != .caughtUp }
        guard
            let node = pending.first(where: { $0.state == .down }) ?? pending.first(where: {
                $0.state != .lacksVote
            }) ?? pending.first
        else { return nil }
        let (state, advice): (String, String) =
            switch node.state {
            case .down where pending.count == 1 && !isNeeded(node):
                ("is down", "The others have caught up, so either program can start in its place.")
            case .down:
                (
                    "is down",
                    "Others may lack its records: start it with the program and the directory that it had."
                )
            case .notServing:
                (
                    "does not serve clients",
                    "If it is not starting or stopping, see its log and `strom doctor`."
                )
            case .diskFault: ("has a full or failed disk", "Its log names the directory.")
            case .copyingReplicas:
                (
                    "has \(node.replicasInSync) of \(Count.of(node.replicas, "replica")) in sync",
                    "It catches up by itself."
                )
            case .copyingMetadata, .lacksVote, .caughtUp:
                ("has not caught up with the quorum", "If that lasts, its log says why.")
            }
        return MigrationStep(
            action: .wait, node: node.id, sentence: "node \(node.id) \(state)",
            advice: "Stop no other node. \(advice)")
    }

    /// Whether a node may have the only complete copy of a partition.
    private func isNeeded(_ node: MigrationNode) -> Bool {
        !hiddenTopics.isEmpty
            || partitions.values.contains {
                $0.replicas.contains(node.id) && $0.inSync.allSatisfy { $0 == node.id }
            }
    }

    private func replacement(of node: MigrationNode, warnings: Int) -> MigrationStep {
        guard node.program == .kafka else {
            return MigrationStep(
                action: .replace, node: node.id, sentence: "node \(node.id) can go back to Kafka",
                advice:
                    "Stop Strom there. When this command shows that the others have caught up, start Kafka:",
                command: "kafka-server-start.sh server.properties")
        }
        let first =
            warnings == 0 ? "" : "`strom migrate check` has \(Count.of(warnings, "warning")). "
        return MigrationStep(
            action: .replace, node: node.id, sentence: "node \(node.id) can move to Strom",
            advice: "\(first)Stop Kafka there, and start Strom with an empty directory:",
            command: "strom serve --config server.properties --data-dir NEW")
    }
}
