package import Configuration
package import Encoding
package import KafkaClient

/// A node of a cluster as `strom cluster status` shows it.
package struct ClusterNode: Equatable {
    /// How fully the node takes part in the cluster.
    package enum State: String {
        case up
        /// It runs, but has not had all metadata for a while, or does not ask for it.
        case behind
        /// It runs, but clients cannot use it.
        case fenced
        /// It takes part as far as the leader knows, but does not answer at its address.
        case unreachable
        /// It does not answer, and is fenced or does not ask for metadata.
        case down
    }

    package let id: Int32
    package var address: BootstrapAddress?
    var rack: String?
    var isLeader = false
    /// Nil while nobody leads: only the leader knows the voters.
    package var isVoter: Bool?
    package var isBroker = false
    package var state = State.down
    package var mode: NodeMode = .active
    /// Strom's version, or `Kafka`; nil if the node has not answered.
    package var version: String?
    /// Records of the metadata log that it lacks.
    package var lag: Int64?
    /// The number of its replicas.
    package var partitions = 0
    /// The partitions that no other broker could lead.
    var solePartitions = 0
    /// The partitions of which it may have records that no running broker has.
    var awaitingPartitions = 0
    /// A data directory is full, has failed or hangs.
    var hasDiskFault = false
    /// It answers this client, but does not ask the controller for metadata.
    var isUnheard: Bool = false
    /// The node's vote belongs to a data directory that it no longer uses.
    var hasNewDirectory = false

    var isAbsent: Bool { state == .down || state == .unreachable }

    /// Whether its vote can be counted on.
    package var canVote: Bool {
        isVoter == true && state == .up && !hasNewDirectory && !hasDiskFault
    }

    /// Corrects the leader's view, which can be seconds old, by whether the node answers now.
    mutating func note(isReached: Bool, isFenced: Bool) {
        if !isReached, state != .down {
            state = isFenced ? .down : .unreachable
        } else if isReached, state == .down {
            state = isFenced ? .fenced : .behind
            isUnheard = true
        }
    }

    package var roles: String {
        let quorum = isLeader ? "leader" : isVoter.map { $0 ? "voter" : "observer" }
        return [quorum, isBroker ? "broker" : nil].compactMap(\.self).joined(separator: ", ")
    }
}

/// The effect that a restart of one node would have on the quorum and on the partitions.
package struct RestartForecast: Equatable {
    /// A majority of the voters remains, so metadata can be changed.
    let keepsMajority: Bool
    let offlinePartitions: Int
    /// Partitions that would keep a leader, and refuse acks=all for `min.insync.replicas`.
    let refusingPartitions: Int
    /// There is no other node.
    let isAlone: Bool

    /// Whether metadata can be changed meanwhile, and all partitions take acks=all.
    var isSafe: Bool {
        !isAlone && keepsMajority && offlinePartitions == 0 && refusingPartitions == 0
    }

    package var text: String {
        guard !isAlone else { return "the cluster is offline meanwhile" }
        guard keepsMajority else { return "no: too few voters would remain" }
        let effects = [(offlinePartitions, "be offline"), (refusingPartitions, "refuse acks=all")]
            .filter { $0.0 > 0 }.map { "\(Count.of($0.0, "partition")) would \($0.1)" }
        return isSafe ? "safe" : "no: \(effects.joined(separator: ", "))"
    }

    var json: JSON {
        .object([
            ("keepsMajority", .bool(keepsMajority)), ("offlinePartitions", JSON(offlinePartitions)),
        ])
    }
}

/// Something that an operator should know, with the commands that help.
package struct ClusterProblem: Equatable {
    let node: Int32?
    /// What is wrong.
    package let sentence: String
    /// What the operator can do by hand.
    package let advice: String
    /// The commands that help, each with the situation that it is for.
    var commands: [Command] = []
    /// The kind of a node's alert; nil for what the command has found itself.
    package var kind: String?

    struct Command: Equatable {
        let purpose: String
        let line: String
        /// Whether it gives up a node, with the records that only this node has.
        var isLastResort: Bool = false
    }

    package var lines: [String] {
        [sentence, "  \(advice)"]
            + commands.flatMap { ["  \($0.purpose):", "    \($0.line)"] }
    }

    /// The JSON of the problem, with the purpose of each command.
    package var detailedJSON: JSON {
        json.with([
            ("purposes", JSON(names: commands.map(\.purpose))),
            ("lastResort", .bool(commands.contains(where: \.isLastResort))),
        ])
    }

    package var json: JSON {
        .object([
            ("node", node.map { JSON($0) } ?? .null), ("problem", .string(sentence)),
            ("advice", .string(advice)), ("commands", .array(commands.map { .string($0.line) })),
            ("kind", JSON(kind)),
        ])
    }
}
