import Administration
import Configuration
import KafkaClient
import KafkaMessages
import Text

/// Gives the votes of nodes that are decommissioned to others.
///
/// A successor gets its vote before the node loses its own. So an even number of voters shows a handover that has begun.
struct VoteHandover {
    let nodes: [Int32]
    let client: KafkaClient
    let tell: (String) throws -> Void

    /// Fails if the nodes cannot give up their votes.
    func check() throws {
        let overview = try survey()
        guard let voter = overview.voters.first(where: { nodes.contains($0.id) }) else { return }
        if overview.hasNamedVoters, try overview.voters.count > 1 || settingsNameVoters(overview) {
            throw Failure(
                "controller.quorum.voters names node \(voter.id), so it cannot give up its vote",
                advice:
                    "`strom cluster drain \(voter.id)` empties it. To replace its machine, start a node "
                    + "with its node.id and address.")
        }
        guard overview.voters.contains(where: isStaying) || successor(in: overview) != nil else {
            throw Failure("no voter would remain", advice: "Let a new node join first.")
        }
    }

    /// Returns when none of the nodes votes.
    func complete() throws {
        let changes = VoterChanges(client: client)
        while true {
            let overview = try survey()
            // Those that are down go first, and the leader goes last.
            let leaving = overview.voters.filter { nodes.contains($0.id) }
            let next = leaving.first { !$0.canVote } ?? leaving.first { $0.id != overview.leader }
            guard let voter = next ?? leaving.first else { return }
            if !overview.voters.count.isMultiple(of: 2), let successor = successor(in: overview) {
                if overview.hasNamedVoters {
                    try client.update([FeatureStep(ClusterFeature.kraftVersion, from: 0, to: 1)])
                }
                _ = try changes.add(successor)
                try tell("node \(successor): votes now")
            }
            if try changes.remove(voter.id) { try tell("node \(voter.id): votes no more") }
        }
    }

    /// The cluster, when it has a leader that votes.
    private func survey() throws -> ClusterOverview {
        let wait = client.wait()
        while true {
            let overview = try ClusterSurvey(by: client).overview()
            if overview.voters.contains(where: { $0.id == overview.leader }) { return overview }
            try wait.pause(for: "a node to lead", advice: Evacuation.advice)
        }
    }

    private func isStaying(_ node: ClusterNode) -> Bool {
        !nodes.contains(node.id) && node.mode != .leaving
    }

    /// An observer that can vote; one in maintenance only if there is no other.
    private func successor(in overview: ClusterOverview) -> Int32? {
        let trial = VoterChanges(client: client, isDryRun: true)
        let observers = overview.nodes.filter {
            $0.isVoter == false && $0.state == .up && isStaying($0)
        }
        let ordered =
            observers.filter { $0.mode == .active } + observers.filter { $0.mode != .active }
        return ordered.first { isController($0) && (try? trial.add($0.id)) == true }?.id
    }

    private func isController(_ node: ClusterNode) -> Bool {
        !node.isBroker || (try? setting("process.roles", of: node.id)) != "broker"
    }

    private func settingsNameVoters(_ overview: ClusterOverview) throws -> Bool {
        try overview.nodes.contains { node in
            try node.isBroker && node.state == .up
                && !setting("controller.quorum.voters", of: node.id).isEmpty
        }
    }

    private func setting(_ name: String, of broker: Int32) throws -> String {
        try client.configs(of: .broker(broker), keys: [name]).first?.value ?? ""
    }
}
