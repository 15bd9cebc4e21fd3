internal import BrokerSimulation
internal import Configuration
internal import Server
internal import SimulationCore

/// The settings that all nodes of a simulated cluster share.
struct ClusterSettings {
    /// Whether the settings name the voters, or only addresses.
    private(set) var namesVoters: Bool
    /// How many nodes found the cluster; the settings name only these.
    private(set) var founders: Int
    var hasZones = false
    /// Whether node 1 is only a controller, and all others are only brokers.
    private(set) var hasSeparateController: Bool = false
    private var environment: [String: String] = [:]
    private var values = [
        "num.recovery.threads.per.data.dir": "1", "offsets.topic.num.partitions": "1",
        "group.consumer.session.timeout.ms": "\(GroupCheckers.timeoutMs)",
        "group.consumer.min.session.timeout.ms": "\(GroupCheckers.timeoutMs)",
        "share.coordinator.state.topic.num.partitions": "2",
        "transaction.state.log.num.partitions": "2", "log.cleaner.dedupe.buffer.size": "1048576",
        "transaction.abort.timed.out.transaction.cleanup.interval.ms": "1000",
    ]

    static let controllerListener: String = "CONTROLLER"

    init(founders: Int, hasStore: Bool, _ random: inout SeededGenerator) {
        self.founders = founders
        namesVoters = random.happens(0.5)
        values["controller.quorum.auto.join.enable"] = "\(!namesVoters)"
        values["metadata.log.max.record.bytes.between.snapshots"] =
            "\(random.pick([200, 1_000, 100_000]))"
        if hasStore { values.merge(BrokerConfiguration.quickTier) { $1 } }
        if random.happens(0.5) { environment["CLUSTER_ID"] = "4L6g3nShT-eMCtK--X86sw" }
    }

    /// Makes brokers notice within seconds that another one is silent, or behind.
    mutating func shortenTimeouts() {
        values["broker.session.timeout.ms"] = "4000"
        values["broker.heartbeat.interval.ms"] = "1000"
        values["replica.lag.time.max.ms"] = "4000"
    }

    /// Makes locks and members of share groups expire soon, and the log of their state short.
    mutating func shortenLocks() {
        let times = [
            "record.lock.duration": QueueChecker.lockMs, "session.timeout": 3000,
            "heartbeat.interval": 500,
        ]
        for (name, time) in times {
            values["group.share.\(name).ms"] = "\(time)"
            values["group.share.min.\(name).ms"] = "\(time)"
        }
        values["group.share.partition.max.record.locks"] = "100"
        values["share.coordinator.state.topic.num.partitions"] = "2"
        values["share.coordinator.snapshot.update.records.per.snapshot"] = "20"
        values["share.coordinator.state.topic.prune.interval.ms"] = "3000"
        values["share.coordinator.cold.partition.snapshot.interval.ms"] = "3000"
    }

    /// Makes the balancer act within the time that faults last.
    mutating func balanceQuickly() {
        shortenTimeouts()
        values["strom.balance"] = "on"
        values["strom.balance.interval.ms"] = "200"
        values["strom.balance.replace.after.ms"] = "1000"
        values["strom.balance.max.moves"] = "3"
    }

    /// Makes all topics diskless; with `hasArchive` the only voter keeps the metadata in the store too.
    mutating func doWithoutDisks(hasArchive: Bool) {
        namesVoters = true
        founders = hasArchive ? 1 : 3
        environment["CLUSTER_ID"] = "4L6g3nShT-eMCtK--X86sw"
        values["controller.quorum.auto.join.enable"] = "false"
        values["broker.session.timeout.ms"] = "2000"
        values["broker.heartbeat.interval.ms"] = "500"
        values["log.diskless.enable"] = "true"
        values["strom.metadata.in.tier"] = "\(hasArchive)"
        values["diskless.append.commit.interval.ms"] = "50"
        values["diskless.append.buffer.max.bytes"] = "1024"
        values["remote.log.manager.task.retry.backoff.max.ms"] = "2000"
    }

    /// Makes node 1 the only voter, and no broker.
    mutating func separateController() {
        hasSeparateController = true
        namesVoters = true
        founders = 1
        environment["CLUSTER_ID"] = "4L6g3nShT-eMCtK--X86sw"
        values["controller.quorum.auto.join.enable"] = "false"
        values["controller.listener.names"] = Self.controllerListener
        values["listener.security.protocol.map"] =
            "PLAINTEXT:PLAINTEXT,\(Self.controllerListener):PLAINTEXT"
    }

    func isBroker(_ node: ClusterNode) -> Bool { !hasSeparateController || node.id != 1 }

    /// The name of a node's only listener.
    func listener(of node: ClusterNode) -> String {
        isBroker(node) ? "PLAINTEXT" : Self.controllerListener
    }

    /// Lets only faults change leaders.
    mutating func keepLeaders() { values["auto.leader.rebalance.enable"] = "false" }

    /// Founds the cluster at the level of version 0.5.0.
    mutating func holdBack() { values["strom.feature.upgrade.enable"] = "false" }

    /// Gives tables a store of their own.
    mutating func nameLake() { values["strom.lake.store"] = "file:///lake" }

    /// What a node is started with, now that the machines have these addresses.
    func sources(of node: ClusterNode, among machines: [ClusterNode]) -> SettingSources {
        var values = values
        values["node.id"] = "\(node.id)"
        values["log.dirs"] = node.paths.joined(separator: ",")
        values["listeners"] = "\(listener(of: node))://\(node.address)"
        values["advertised.listeners"] = values["listeners"]
        if hasSeparateController {
            values["process.roles"] = isBroker(node) ? "broker" : "controller"
        }
        if node.hasLastRelease {
            values["controller.quorum.fetch.timeout.ms"] = "2000"
            values["strom.broker.silence.timeout.ms"] = "0"
            values["strom.replica.slow.ms"] = "0"
            values["strom.client.nudge"] = "off"
        }
        if hasZones {
            let first = RelayChecker.firstPort
            values["quota.window.num"] = "2"
            values["broker.rack"] = RelayChecker.zone(of: node.id)
            values["strom.relay.ports"] = "\(first)-\(first + RelayChecker.portCount - 1)"
        }
        let named = machines.prefix(founders).map { founder in
            // A copy of a node has taken its place in its own settings.
            let address = founder.id == node.id ? node.address : founder.address
            return namesVoters ? "\(founder.id)@\(address)" : "\(address)"
        }
        values[namesVoters ? "controller.quorum.voters" : "controller.quorum.bootstrap.servers"] =
            named.joined(separator: ",")
        var sources = SettingSources(environment: environment)
        sources.flags = values.sorted { $0.key < $1.key }.map { .init($0.key, $0.key, $0.value) }
        return sources
    }
}
