import Administration
import Commands
import Configuration
import KafkaClient
import KafkaMessages
import Syscalls

/// Removes nodes from their cluster for good.
///
/// It marks them as leaving, so that they get no new partitions, moves their replicas away, hands over their votes, and
/// unregisters them. It keeps no state: each step asks the cluster what is left to do, so a second run continues where
/// the first one ended.
struct Decommission {
    /// The nodes that are still in the cluster.
    let nodes: [Int32]
    private let client: KafkaClient
    private let drain: Evacuation
    private let votes: VoteHandover
    private let notify: (String) throws -> Void

    /// Fails for a node that the cluster has never had; `notify` gets a line for each step that is done.
    init(
        _ named: [Int32], by client: KafkaClient, moves: MoveOptions,
        notify: @escaping (String) throws -> Void
    ) throws {
        try client.requireModes()
        let overview = try ClusterInspector(by: client).overview()
        let modes = try client.nodeModes()
        let gone = try client.decommissionedNodes()
        let nodes = named.filter { id in modes[id] != nil || overview.nodes.contains { $0.id == id }
        }
        for node in named where !nodes.contains(node) {
            guard gone.contains(node) else {
                throw Failure(
                    "there is no node \(node)", advice: "`strom cluster status` shows the nodes.")
            }
            try notify("node \(node): decommissioned already")
        }
        self.nodes = nodes
        self.client = client
        self.notify = notify
        drain = Evacuation(nodes: nodes, client: client, moves: moves)
        votes = VoteHandover(nodes: nodes, client: client, notify: notify)
    }

    /// The moves that are needed; warns of their effects, and fails if the nodes cannot leave.
    ///
    /// With `resumes` it first takes up the moves of an interrupted run.
    func check(resumes: Bool = false) throws -> MovePlan {
        let ofVotes = try votes.check()
        try drain.checkTables()
        if resumes { try drain.resume() }
        let plan = try drain.preview()
        for warning in try ofVotes + drain.warnings(about: plan) { Notice.print(warning) }
        return plan
    }

    func run() throws {
        guard !nodes.isEmpty else { return }
        _ = try check(resumes: true)
        try client.list(nodes, in: NodeMode.leavingSetting, true)
        try awaitMode()
        for node in nodes { try notify("node \(node): leaving") }
        let count = try drain.complete(while: requireMode)
        try notify("\(Count.of(count, "partition")) moved")
        try votes.complete()
        try requireMode()
        for node in nodes {
            try client.unregister(broker: node)
            try notify("node \(node): decommissioned")
        }
    }

    func cancel() throws {
        let modes = try client.nodeModes()
        let leaving = nodes.filter { modes[$0] == .leaving }
        if !leaving.isEmpty { try client.list(leaving, in: NodeMode.leavingSetting, false) }
        try drain.cancel()
        for node in nodes { try notify("node \(node): stays") }
    }

    /// Waits until all brokers know that the nodes are leaving, and so know every partition assigned to them before.
    private func awaitMode() throws {
        let wait = client.wait()
        while let broker = try client.cluster().brokers.first(where: { broker in
            guard !broker.isFenced, let alerts = client.probe(broker.address)?.alerts() else {
                return false
            }
            return !nodes.allSatisfy(alerts.leavingNodes.contains)
        }) {
            try wait.pause(
                for: "broker \(broker.brokerId) to follow the metadata", advice: Evacuation.advice)
            try requireMode()
        }
    }

    private func requireMode() throws {
        let modes = try client.nodeModes()
        guard let node = nodes.first(where: { modes[$0] != .leaving }) else { return }
        throw Failure("another command has cancelled or completed the decommission of node \(node)")
    }
}
