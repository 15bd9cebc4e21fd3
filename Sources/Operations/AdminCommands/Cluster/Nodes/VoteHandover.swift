import Administration
import Commands
import Configuration
import KafkaClient
import KafkaMessages
import Syscalls

/// Gives the votes of nodes that are decommissioned to other nodes.
///
/// A successor gets its vote before the leaving node loses its own. An even number of voters therefore shows that a
/// handover was interrupted, and the next run adds no second successor.
struct VoteHandover {
    let nodes: [Int32]
    let client: KafkaClient
    let notify: (String) throws -> Void

    /// Fails if the nodes cannot give up their votes.
    ///
    /// - Returns: warnings.
    func check() throws -> [String] {
        let overview = try currentOverview()
        let leaving = overview.voters.filter { nodes.contains($0.id) }
        guard let voter = leaving.first else { return [] }
        if overview.hasNamedVoters, try overview.voters.count > 1 || settingsNameVoters(overview) {
            throw Failure(
                "controller.quorum.voters names node \(voter.id), so it cannot give up its vote",
                advice:
                    "`strom cluster drain \(voter.id)` empties it. To replace its machine, start a node "
                    + "with its node.id and address.")
        }
        let spare = try successors(in: overview).count
        guard overview.voters.contains(where: isStaying) || spare > 0 else {
            throw Failure("no voter would remain", advice: "Let a new node join first.")
        }
        let remaining = overview.voters.count - leaving.count + min(spare, leaving.count)
        // A new leader may not have heard yet of a node that answers.
        let down = overview.voters.filter {
            !nodes.contains($0.id) && $0.state == .down && $0.version == nil
        }
        if let first = down.first?.id, remaining - down.count <= remaining / 2 {
            throw Failure(
                "too few voters would run, because node \(first) is down",
                advice: "Start node \(first), or name it too.")
        }
        guard remaining == 2, spare <= leaving.count else { return [] }
        return ["two voters will remain, and both must run until there is a third"]
    }

    /// Returns when none of the nodes votes.
    func complete() throws {
        let changes = VoterChanges(client: client)
        while true {
            let overview = try currentOverview()
            // Those that are down go first, and the leader goes last.
            let leaving = overview.voters.filter { nodes.contains($0.id) }
            let next = leaving.first { !$0.canVote } ?? leaving.first { $0.id != overview.leader }
            guard let voter = next ?? leaving.first else { return }
            if !overview.voters.count.isMultiple(of: 2),
                let successor = try successors(in: overview).first
            {
                if overview.hasNamedVoters {
                    try client.update([FeatureStep(ClusterFeature.kraftVersion, from: 0, to: 1)])
                }
                if try changes.add(successor) { try notify("node \(successor): votes now") }
            }
            if try changes.remove(voter.id) { try notify("node \(voter.id): votes no more") }
        }
    }

    /// The cluster, when it has a leader that votes.
    private func currentOverview() throws -> ClusterOverview {
        let wait = client.wait()
        while true {
            let overview = try ClusterInspector(by: client).overview()
            if overview.voters.contains(where: { $0.id == overview.leader }) { return overview }
            try wait.pause(for: "a node to lead", advice: Evacuation.advice)
        }
    }

    private func isStaying(_ node: ClusterNode) -> Bool {
        !nodes.contains(node.id) && node.mode != .leaving
    }

    /// Observers that can vote, at most one more than are needed: first those of racks with few voters, then active ones.
    private func successors(in overview: ClusterOverview) throws -> [Int32] {
        var racks: [Int32: String] = [:]
        for broker in try client.cluster().brokers { racks[broker.brokerId] = broker.rack }
        let taken = overview.voters.filter(isStaying).compactMap { racks[$0.id] }
        func rank(_ node: ClusterNode) -> Int {
            2 * taken.count { $0 == racks[node.id] } + (node.mode == .active ? 0 : 1)
        }
        let observers = overview.nodes.filter {
            $0.isVoter == false && $0.state == .up && isStaying($0)
        }
        let trial = VoterChanges(client: client, isDryRun: true)
        var found: [Int32] = []
        for node in observers.sorted(by: { rank($0) < rank($1) }) where found.count <= nodes.count {
            if isController(node), (try? trial.add(node.id)) == true { found.append(node.id) }
        }
        return found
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
