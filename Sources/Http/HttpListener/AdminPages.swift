package import ClusterBroker
import ClusterMetadata
import ClusterRaft
import ClusterReplication
import Configuration
package import GatewayNetwork
import KafkaMessages
import KafkaProtocol
package import LogEngine
package import Syscalls
import Telemetry

/// The routes of the admin listener: a broker's metrics, its health probes, and its services.
package struct AdminPages: Sendable {
    private let broker: LocalBroker
    private let gateway: Gateway
    private let disks: [PosixDisk]
    private let version: String
    private let wallTime: @Sendable () -> Timestamp
    private let certificates: @Sendable () -> [(listener: String, seconds: Int64)]
    private let catchUp: Lock<CatchUp>
    /// When the counters began.
    package let started: Timestamp = .now()

    /// The pages of a broker whose gateway is metered.
    package init(
        _ broker: LocalBroker, _ gateway: Gateway, _ disks: [PosixDisk], version: String,
        certificates: @escaping @Sendable () -> [(listener: String, seconds: Int64)] = { [] },
        wallTime: @escaping @Sendable () -> Timestamp = { .now() }
    ) {
        self.broker = broker
        self.gateway = gateway
        self.disks = disks
        self.version = version
        self.wallTime = wallTime
        self.certificates = certificates
        catchUp = Lock(CatchUp(node: broker.nodeID))
    }

    /// The table of the admin listener; probes are open, since those of containers and load balancers have no login.
    package var routes: [HttpRoute] {
        [
            HttpRoute("GET", "/metrics") { _ in metrics(wallTime()) },
            HttpRoute("GET", "/healthz", isOpen: true) { _ in Self.probe(failingFor: whyNotHealthy)
            },
            HttpRoute("GET", "/readyz", isOpen: true) { _ in Self.probe(failingFor: whyNotReady) },
            HttpRoute("GET", "/insyncz", isOpen: true) { _ in probeReplicas(onlyAwaited: false) },
            HttpRoute("GET", "/caughtupz", isOpen: true) { _ in probeReplicas(onlyAwaited: true) },
        ] + broker.services.flatMap { $0.routes(of: broker.core) }
    }

    /// Begins to keep the history of these figures.
    package func sampleHistory() throws(Errno) -> HistorySampler {
        try HistorySampler(broker, gateway)
    }

    private static func probe(failingFor reason: String?) -> HttpAnswer {
        reason.map { HttpAnswer(503, $0) } ?? HttpAnswer(200, "ok")
    }

    private var whyNotHealthy: String? {
        gateway.report() == nil ? "an event loop does not respond" : nil
    }

    private var whyNotReady: String? {
        if let failure = broker.failure { return failure.message }
        guard broker.isServing else { return "the broker is joining or leaving its cluster" }
        if let reason = broker.services.compactMap(\.whyNotReady).first { return reason }
        return !broker.configuration.roles.isBroker
            || broker.image.brokers[broker.nodeID]?.isFenced == false
            ? nil : "the controller has fenced the broker: clients are not sent to it"
    }

    /// Answers `/insyncz` or `/caughtupz`; the answer names no topic, since probes need no login.
    private func probeReplicas(onlyAwaited: Bool) -> HttpAnswer {
        if let reason = whyNotReady { return Self.probe(failingFor: reason) }
        guard !broker.quorum.hasLostVote else {
            return Self.probe(failingFor: "the vote of this node belongs to an old disk")
        }
        let count = onlyAwaited ? awaitedReplicas() : broker.core.replicasOutOfSync
        return Self.probe(failingFor: count == 0 ? nil : "replicas that are not in sync: \(count)")
    }

    private func awaitedReplicas() -> Int {
        let image = broker.image
        let live = Set(image.brokers.values.filter { !$0.isFenced }.map { $0.id })
        let silent = broker.replication.silentLeaders
        let partitions = image.topics.all.lazy.flatMap { $0.allPartitions }
        return catchUp.withLock { $0.awaitedReplicas(of: partitions, live: live, silent: silent) }
    }

    private func metrics(_ now: Timestamp) -> HttpAnswer {
        parts(now)?.answer() ?? HttpAnswer(503, "an event loop does not respond")
    }

    /// Begins the page of metrics, and returns what gives its pieces; nil if an event loop does not respond.
    package func metricsPieces() -> (@Sendable () -> [UInt8]?)? {
        guard let parts = parts(wallTime()) else { return nil }
        return { parts.nextPiece() }
    }

    private func parts(_ now: Timestamp) -> MetricsParts? {
        guard let report = gateway.report() else { return nil }
        return MetricsParts([
            { page in writeBroker(report, to: &page) },
            { page in page.write(broker.replicas.all) },
            { page in
                for service in broker.services { service.writeMetrics(of: broker.core, to: &page) }
                writePreparedTransactions(now: now, to: &page)
                page.begin(Metrics.groups)
                for (type, state, count) in broker.lagMeter.groupCounts {
                    page.sample(type, state, value: Int64(count))
                }
                page.begin(Metrics.groupRebalances)
                for (group, cause, count) in broker.lagMeter.rebalanceCounts {
                    page.sample(group, cause, value: count)
                }
                page.write(broker.lagMeter.measure(), now: now)
            },
            { page in
                if broker.configuration.hasKafkaMetrics { page.writeKafkaNames(broker, report) }
            },
        ])
    }

    private func writeBroker(_ report: GatewayReport, to page: inout MetricsPage) {
        page.begin(Metrics.info)
        page.sample(version, "\(broker.nodeID)", broker.clusterID, value: 1)
        page.write(report)
        page.write(gateway.memory)
        writeMachine(to: &page)
        page.write(broker.quorum.view)
        writeOtherNodes(to: &page)
        page.begin(Metrics.fencedBrokers)
        page.sample(value: Int64(broker.image.brokers.values.count { $0.isFenced }))
        page.begin(Metrics.heldOutBrokers)
        for (id, reason) in broker.inSync.slowFollowers.heldOut {
            page.sample("\(id)", reason, value: 1)
        }
        page.begin(Metrics.topics)
        page.sample(value: Int64(broker.image.topics.count))
        page.write(broker.replication.partitionHealth)
        page.write(broker.replication.inSyncChanges, lags: broker.replication.followerLags)
        page.begin(Metrics.repairedBatches)
        page.sample(value: Int64(broker.repair.repairedBatches))
        page.begin(Metrics.certificateExpiry)
        for (listener, seconds) in certificates() { page.sample(listener, value: seconds) }
        page.begin(Metrics.alerts)
        for kind in NodeAlert.Kind.allCases where !kind.isSuggestion {
            page.sample(kind.rawValue, value: Int64(broker.alerts.all(of: kind).count))
        }
    }

    private func writeOtherNodes(to page: inout MetricsPage) {
        page.begin(Metrics.quorumSilentVoters)
        if let count = broker.quorum.silentVoterCount(of: broker.nodeID, now: wallTime()) {
            page.sample(value: Int64(count))
        }
        page.begin(Metrics.quorumVoteLost)
        page.sample(value: Int64(broker.quorum.hasLostVote ? 1 : 0))
        page.begin(Metrics.unreachableBrokers)
        let brokers = broker.image.brokers
        let silent: Set<Int32> = broker.replication.silentLeaders
        page.sample(value: Int64(silent.count { brokers[$0]?.isFenced == false }))
    }

    private func writePreparedTransactions(now: Timestamp, to page: inout MetricsPage) {
        let times: [Int64] = broker.transactionDriver.preparedTimes.map(\.rawValue)
        page.begin(Metrics.preparedTransactions)
        page.sample(value: Int64(times.count))
        page.begin(Metrics.oldestPreparedSeconds)
        page.sample(number: Double(max(0, now.rawValue - (times.min() ?? now.rawValue))) / 1000)
    }

    private func writeMachine(to page: inout MetricsPage) {
        page.begin(Metrics.residentMemory)
        page.sample(value: Int64(Machine.residentMemory()))
        page.begin(Metrics.processorSeconds)
        page.sample(number: Double(Process.processorTime()) / 1_000_000_000)
        page.begin(Metrics.startTime)
        page.sample(number: Double(started.rawValue) / 1000)
        page.begin(Metrics.openFiles)
        // The entries of `fd` are links, each of which a listing would follow.
        if let files = try? FileSystem.list("/proc/self/fdinfo") {
            page.sample(value: Int64(files.count))
        }
        page.begin(Metrics.maxOpenFiles)
        page.sample(value: Int64(Machine.raiseOpenFiles()))
        page.begin(Metrics.syncSeconds)
        var syncTimes = Histogram()
        for disk in disks { syncTimes.add(disk.syncTimes) }
        page.sample(histogram: syncTimes)
        let journals = broker.directories.journals.map(\.counts)
        page.begin(Metrics.journalSyncs)
        page.sample(value: journals.reduce(0) { $0 + $1.syncs })
        page.begin(Metrics.journalBytes)
        page.sample(value: journals.reduce(0) { $0 + $1.bytes })
        page.begin(Metrics.diskFault)
        let faults = broker.disks.diskFaults
        for (path, fault) in faults {
            for kind in DiskFault.allCases {
                page.sample(path, kind.rawValue, value: Int64(kind == fault ? 1 : 0))
            }
        }
        page.begin(Metrics.diskCordoned)
        for (path, isCordoned) in broker.directories.cordons {
            page.sample(path, value: Int64(isCordoned ? 1 : 0))
        }
        // Asking a hanging disk for its free space could hang too.
        guard !faults.contains(where: { $0.fault == .hanging }),
            let space = try? broker.directories.diskSpace()
        else { return }
        page.begin(Metrics.diskTotal)
        page.sample(value: space.total)
        page.begin(Metrics.diskAvailable)
        page.sample(value: space.available)
    }
}

extension MetricsPage {
    /// What the gateway's loops have counted.
    fileprivate mutating func write(_ report: GatewayReport) {
        let apis = report.apis.sorted { $0.key.rawValue < $1.key.rawValue }
            .map { (name: "\($0.key)", figures: $0.value) }
        begin(Metrics.requests)
        for api in apis { sample(api.name, value: Int64(api.figures.requests)) }
        begin(Metrics.requestBytes)
        for api in apis { sample(api.name, value: Int64(api.figures.requestBytes)) }
        begin(Metrics.replyBytes)
        for api in apis { sample(api.name, value: Int64(api.figures.replyBytes)) }
        begin(Metrics.requestSeconds)
        for api in apis {
            sample(api.name, "serve", histogram: api.figures.serving)
            guard api.figures.waiting.count > 0 else { continue }
            sample(api.name, "wait", histogram: api.figures.waiting)
        }
        writeErrorsAndThrottling(of: apis)
        writeClients(report.busiestClients)
        begin(Metrics.connections)
        for (kind, count) in report.connections.sorted(by: { $0.key < $1.key }) {
            sample(kind.listener, kind.software, kind.version, value: Int64(count))
        }
        begin(Metrics.connectionsOpened)
        sample(value: Int64(report.connectionsOpened))
        begin(Metrics.connectionsClosed)
        for (reason, count) in report.connectionsClosed { sample(reason, value: Int64(count)) }
        begin(Metrics.nudges)
        for (kind, count) in report.nudges.sorted(by: <) { sample(kind, value: Int64(count)) }
    }

    /// Errors and pauses.
    private mutating func writeErrorsAndThrottling(of apis: [(name: String, figures: ApiFigures)]) {
        begin(Metrics.errors)
        for api in apis {
            for (code, count) in api.figures.errors.sorted(by: { $0.key.rawValue < $1.key.rawValue }
            ) {
                sample(api.name, "\(code)", value: Int64(count))
            }
        }
        begin(Metrics.throttled)
        for api in apis { sample(api.name, value: Int64(api.figures.throttled)) }
        begin(Metrics.throttleSeconds)
        for api in apis { sample(api.name, number: Double(api.figures.throttledMs) / 1000) }
    }

    private mutating func writeClients(
        _ clients: [(client: GatewayReport.Client, figures: ClientFigures)]
    ) {
        let clients = clients.map { client, figures in
            (series: Series(of: Metrics.clientRequests, client.id, client.address), figures)
        }
        begin(Metrics.clientRequests)
        for (series, figures) in clients { sample(series, value: Int64(figures.requests)) }
        begin(Metrics.clientRequestBytes)
        for (series, figures) in clients { sample(series, value: Int64(figures.requestBytes)) }
        begin(Metrics.clientReplyBytes)
        for (series, figures) in clients { sample(series, value: Int64(figures.replyBytes)) }
        begin(Metrics.clientSeconds)
        for (series, figures) in clients {
            sample(series, number: Double(figures.nanoseconds) / 1_000_000_000)
        }
        begin(Metrics.clientThrottleSeconds)
        for (series, figures) in clients {
            sample(series, number: Double(figures.throttledMs) / 1000)
        }
    }

    /// What the broker's memory goes to.
    fileprivate mutating func write(_ memory: MemoryLedger) {
        begin(Metrics.memory)
        for account in MemoryAccount.allCases {
            // Loops report small changes in batches, so an account can be negative for a moment.
            sample("\(account)", value: Int64(max(memory[account], 0)))
        }
        for account in memory.serviceAccounts {
            sample(account.name, value: Int64(max(account.byteCount, 0)))
        }
        begin(Metrics.memoryCeiling)
        sample(value: Int64(memory.ceiling))
        begin(Metrics.memoryStateCeiling)
        for account in MemoryAccount.allCases {
            guard let most = memory.maxStateBytes(in: account) else { continue }
            sample("\(account)", value: Int64(most))
        }
        begin(Metrics.memoryInFlight)
        sample(value: Int64(max(memory.inUse, 0)))
        begin(Metrics.memoryLimit)
        sample(value: Int64(memory.limit))
    }

    /// The metadata quorum.
    fileprivate mutating func write(_ quorum: QuorumView) {
        begin(Metrics.quorumLeader)
        sample(value: Int64(quorum.leaderID ?? -1))
        begin(Metrics.quorumEpoch)
        sample(value: Int64(quorum.epoch.rawValue))
        begin(Metrics.quorumElections)
        sample(value: quorum.elections)
        begin(Metrics.quorumVoters)
        sample(value: Int64(quorum.voterCount))
        begin(Metrics.quorumLag)
        if let lag = quorum.lag { sample(value: lag) }
    }

    /// Partitions that lack replicas or a leader.
    fileprivate mutating func write(_ health: PartitionHealth) {
        begin(Metrics.offlinePartitions)
        sample(value: Int64(health.offline))
        begin(Metrics.underReplicatedPartitions)
        sample(value: Int64(health.underReplicated))
        begin(Metrics.underMinInSyncPartitions)
        sample(value: Int64(health.underMinInSync))
    }

    /// How followers keep up.
    fileprivate mutating func write(_ changes: InSyncChanges, lags: [Int32: Int]) {
        begin(Metrics.inSyncShrinks)
        sample(value: Int64(changes.shrinks))
        begin(Metrics.inSyncExpansions)
        sample(value: Int64(changes.expansions))
        begin(Metrics.followerLag)
        for (follower, lag) in lags.sorted(by: <) { sample("\(follower)", value: Int64(lag)) }
    }

    /// How large logs are, and how far they reach.
    fileprivate mutating func write(_ replicas: [Replica]) {
        let logs = replicas.map { replica in
            let partition = replica.partition
            let series = Series(
                of: Metrics.logBytes, partition.topic, String(partition.partition.rawValue))
            return (series: series, status: replica.status)
        }
        begin(Metrics.replicas)
        sample(value: Int64(logs.count))
        begin(Metrics.offlineReplicas)
        sample(value: Int64(logs.count { !$0.status.isOnline }))
        begin(Metrics.logBytes)
        for log in logs { sample(log.series, value: log.status.byteCount) }
        begin(Metrics.logStart)
        for log in logs { sample(log.series, value: log.status.startOffset.rawValue) }
        begin(Metrics.logEnd)
        for log in logs { sample(log.series, value: log.status.endOffset.rawValue) }
        begin(Metrics.highWatermark)
        for log in logs { sample(log.series, value: log.status.highWatermark.rawValue) }
    }

    /// What groups have yet to read, and where their offsets are in trouble.
    fileprivate mutating func write(_ rows: [GroupBacklog], now: Timestamp) {
        let series: [Series] = rows.map { row in
            Series(
                of: Metrics.groupUnread, row.group, row.position.topic,
                String(row.position.partition))
        }
        begin(Metrics.groupLagRecords)
        for index in rows.indices {
            if let lag = rows[index].lag { sample(series[index], value: lag) }
        }
        begin(Metrics.groupLagSeconds)
        for index in rows.indices where rows[index].lag != nil {
            if let age = rows[index].backlog?.age(atMs: now.rawValue) {
                sample(series[index], number: Double(age) / 1000)
            }
        }
        let counts: [(Metric, (Backlog) -> Int64?)] = [
            (Metrics.groupUnread, { $0.unread }),
            (Metrics.groupDeletedUnread, { $0.deletedUnread > 0 ? $0.deletedUnread : nil }),
            (Metrics.groupBeyondEnd, { $0.beyondEnd > 0 ? $0.beyondEnd : nil }),
            (Metrics.groupUncommitted, { $0.isCommitted ? nil : $0.unread }),
        ]
        for (metric, count) in counts {
            begin(metric)
            for index in rows.indices {
                if let value = rows[index].backlog.flatMap(count) {
                    sample(series[index], value: value)
                }
            }
        }
        begin(Metrics.groupUnreadSeconds)
        for index in rows.indices {
            if let age = rows[index].backlog?.age(atMs: now.rawValue) {
                sample(series[index], number: Double(age) / 1000)
            }
        }
        begin(Metrics.groupUnmeasured)
        sample(value: Int64(rows.count { $0.backlog == nil }))
    }
}

extension GatewayReport.ClientKind: Comparable {
    package static func < (left: Self, right: Self) -> Bool {
        (left.listener, left.software, left.version)
            < (right.listener, right.software, right.version)
    }
}
