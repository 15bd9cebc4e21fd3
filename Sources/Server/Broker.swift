import ClusterBroker
import ClusterMetadata
import ClusterPeers
import Configuration
import EventLoop
import GatewayNetwork
import HttpApi
import HttpListener
import KafkaGateway
import LogEngine
import OAuth
import OtlpService
import Relaying
import Scheduling
import ServiceApis
package import Syscalls
import TLS
package import Telemetry

/// The broker of this process, from its settings to the requests that it serves.
///
/// All parts are created and connected here, and each gets its dependencies as arguments.
package struct Broker {
    private let directories: DataDirectories
    private var directory: DataDirectory { directories.first }
    private let node: Node
    private var broker: LocalBroker { node.broker }
    private let gateway: Gateway
    /// Serves the requests that would keep an event loop for long.
    private let workers: WorkQueue
    private let listeners: [BoundListener]
    private let pages: AdminPages
    private let admin: AdminListener?
    private let security: SecurityWatch
    private let log: Log

    /// Opens the data directories, binds the listeners, recovers the logs, and starts serving.
    package init(_ startup: Startup) throws(Failure) {
        if startup.configuration.mayHoldSecrets { Process.disableCoreDumps() }
        log = startup.logs.log("broker")
        if let notice: String = Version.quickBuildNotice { log.warning(notice) }
        for warning in startup.warnings { log.warning(warning) }
        for note in startup.notes { log.info(note) }

        OpenListeners.warn(startup.configuration, log)
        try Self.checkKeysAndLibraries(startup)
        let watch = StepWatch(waitingFor: "the disks to open the data directories", log)
        defer { watch.end() }
        try TestingMode.check(startup.metadataLocation, isTesting: startup.isTesting)
        let marker = try DataMarker(for: startup.configuration)
        if let refusal = marker.refusals.first { throw refusal }
        // A directory that Kafka has only formatted gets a metadata log below, and then looks used.
        let isTakeover: Bool = startup.metadataLocation.usedByKafka != nil
        directories = try DataDirectories(startup, log)
        watch.wait(for: "the nodes of --join to say who belongs to their cluster")
        if startup.isJoining { try Self.checkIdentity(directories, startup) }
        watch.wait(for: "the name server to resolve the hosts of the listeners")
        listeners = try Self.bound(startup, log)
        watch.wait(for: "the identity provider to send its keys")
        let tokens = try startup.tokenVerifiers(log)
        let adminAddresses = try AdminListener.bind(startup, log)
        let relayListeners: [BoundListener] = try startup.bindRelayPorts(beside: listeners)
        watch.wait(for: "the disks to read and recover the logs")
        var peers = try startup.peerSecurity(log)
        peers.logins = try startup.peerCredentials(log)
        let descriptors = DescriptorBudget(limit: Machine.raiseOpenFiles())
        node = try Self.started(directories, startup, listeners, peers, descriptors, watch)
        if isTakeover { try TakeoverCheck.remember(startup) }
        let broker = node.broker
        for alert in OpenListeners.alerts(aboutControllers: startup.configuration) {
            broker.alerts.raise(alert)
        }
        if startup.isTesting { broker.alerts.raise(TestingMode.alert, log: log) }
        let changes = SecurityChanges(broker, listeners, peers, startup.logs.log("network"))
        security = SecurityWatch(
            broker, listeners, admin: adminAddresses.map(\.listener), tokens,
            startup.logs.log("network"))
        let diagnostics = Diagnostics(lines: startup.logs.recent)
        let quotas = QuotaLedger(startup.configuration)
        // With two threads at least, one slow request does not hold up the others.
        let threads: Int = max(LoopContext.loops(of: startup.configuration), 2)
        workers = WorkQueue(name: "strom-requests", .urgent(threads: threads), execution: .threads)
        let faults: FaultTable = FaultTable(of: broker)
        let gateway = try Self.gateway(
            broker, startup, listeners + relayListeners, tokens, quotas, changes.hooks, diagnostics,
            workers, faults,
            lostVoters: LostVoters.load(from: directories.first.path))
        descriptors.follow(gateway.connections)
        try starting { () throws(Errno) in try gateway.start() }
        self.gateway = gateway
        broker.disks.whileStuck { gateway.releaseClients() }
        let pages = AdminPages(
            broker, gateway, directories.disks, version: Version.number,
            certificates: { [security] in security.expiries })
        self.pages = pages
        diagnostics.offer { pages.metricsPieces() }
        let logins = KafkaAuthenticator(broker, listeners, tokens, startup.logs.log("network"))
        let between =
            listeners.first { $0.name == broker.configuration.brokerListenerName } ?? listeners[0]
        let access = ApiTransport(peers) { principal, address throws(Errno) in
            try gateway.connect(principal, at: address, to: between)
        } charge: { amount, quota in
            quotas.charge(amount, to: quota, now: .now())
        }
        access.serveKeyAudits(of: broker.core, version: Version.number)
        admin = try AdminListener(on: adminAddresses, pages, access, logins, faults, startup)
        watch.wait(for: "this node to answer at its advertised address")
        if !broker.isServing, startup.isJoining { try checkAddress(startup.configuration) }
        while true {
            // Each round is a step of its own; the node itself reports its waits for the cluster.
            watch.wait(for: "the disks to open the logs, or other nodes to name their cluster")
            switch try node.join(now: .now()) {
            case .waiting: node.wait()
            case .serving:
                if startup.isTesting, directories.isNew { try startup.checkModeOfCluster() }
                // The marker is stored only now, because until now a new node might have had to restart with other ids.
                try marker.store(directories.all)
                return
            case .mustBeginAnew:
                Process.reexecute()
                throw Failure(
                    "the cluster has refused the ids that this new node chose",
                    advice: "Start the node again.")
            }
        }
    }

    /// Announces that the broker is ready: with one line on standard output, and to systemd.
    package func announce() {
        let line =
            "strom ready kafka=\(listeners[0].address) node=\(broker.nodeID) "
            + "cluster=\(broker.clusterID)\(admin.map { " admin=\($0.address)" } ?? "")\n"
        // The parent process may have closed standard output, so a failed write is ignored.
        try? StandardStream.output.write(line)
        Process.notifySupervisor("READY=1")
        MemoryFit(of: broker, hasListener: admin != nil).warn(log)
        log.info(
            "serving",
            [
                "version": Version.number, "node": "\(broker.nodeID)",
                "cluster": broker.clusterID,
                "kafka": listeners.map { "\($0.address)" }.joined(separator: ","),
                "data": directory.path, "stoppedClean": "\(directory.log.wasStoppedClean)",
            ])
        admin?.announce(log)
    }

    /// Serves until SIGTERM, SIGINT or the end of `input`, then stops in order; `reload` runs at each SIGHUP.
    ///
    /// A second signal ends the process at once. The background threads start only here, so that clients need not wait for
    /// them. If the system refuses to create one, the broker also stops in order.
    package func serve(
        until signals: consuming Signals, or input: InputWatch?, reload: (Log) -> Void
    ) throws(Failure) {
        let tasks = BackgroundThreads()
        do throws(Failure) {
            try tasks.begin(for: broker, security, log)
            try pushMetrics()
        } catch {
            stop(tasks, ["reason": error.sentence])
            throw error
        }
        var signal: Int32?
        repeat {
            signal = (try? signals.wait()) ?? nil
            if signal == Signals.hangUp { reload(log) }
        } while signal == Signals.hangUp
        input?.end()
        stop(tasks, ["signal": "\(signal ?? 0)"])
    }

    private func pushMetrics() throws(Failure) {
        guard broker.configuration.otlp != nil, let service = broker.service(OtlpService.self)
        else { return }
        try starting { [pages] () throws(Errno) in
            try service.start(broker, version: Version.number, since: pages.started) {
                pages.metricsPieces()
            }
        }
    }

    private func stop(_ tasks: BackgroundThreads, _ why: KeyValuePairs<String, String>) {
        Process.notifySupervisor("STOPPING=1")
        log.info("stopping", why)
        Signals.endAtNext()
        while !node.leave() { node.wait() }
        broker.service(RelayService.self)?.drain()
        broker.service(OtlpService.self)?.finish()
        let watch = StepWatch(waitingFor: "the event loops to finish their requests", log)
        defer { watch.end() }
        node.stop {
            admin?.stop()
            gateway.stop()
            gateway.join()
            workers.stop()
        } awaitingTasks: {
            watch.wait(for: "the disks to finish checkpoints, retention and compaction")
            tasks.join()
            let store = broker.configuration.tier == nil ? "" : "the object store to answer, and "
            watch.wait(for: "\(store)the disks to sync and close the logs")
        }
    }
}

// MARK: - The steps of the start

extension Broker {
    /// Refuses settings for Kerberos and OTLP that cannot work.
    ///
    /// OpenTelemetry's variables may be meant for other programs: with them the broker starts, and its pushes fail.
    private static func checkKeysAndLibraries(_ startup: Startup) throws(Failure) {
        if let problem = startup.configuration.kerberosProblem {
            throw Failure(startup.given.explained(problem))
        }
        guard let otlp = startup.configuration.otlp, !startup.given.hasOtlpVariables,
            let problem = Collector.problem(with: otlp)
        else { return }
        throw Failure(
            startup.explained(
                "metrics cannot be pushed: \(problem)", about: OtlpConfiguration.endpointKey))
    }

    private static func bound(
        _ startup: Startup, _ log: Log
    ) throws(Failure) -> [BoundListener] {
        let configuration = startup.configuration
        let endpoints = configuration.listeners + configuration.controllerListeners
        // No listener is open before all certificates are read.
        let certificates = try endpoints.map { endpoint throws(Failure) in
            try startup.certificates(of: endpoint, log)
        }
        var listeners: [BoundListener] = []
        for (endpoint, tls) in zip(endpoints, certificates) {
            let sharesPort = endpoints.contains {
                $0.name != endpoint.name && $0.port == endpoint.port && $0.port != 0
            }
            let listener: BoundListener
            do {
                listener = try bound(
                    endpoint, startup,
                    sparePorts: endpoint == endpoints[0] ? startup.sparePorts : [],
                    isHalf: sharesPort, tls: tls)
            } catch {
                // A single broker can run without the listener for other nodes.
                guard configuration.roles.isBroker, !configuration.listeners.contains(endpoint),
                    !configuration.quorum.hasOthers(than: configuration.nodeID)
                else { throw error }
                log.warning(
                    "no other node can join: the listener for controllers is not open",
                    ["reason": error.sentence])
                continue
            }
            if BoundListener.isHidden(endpoint.host, at: listener.sockets.map(\.address.ip)) {
                log.warning(
                    "only this machine can connect: the listener's host has a loopback address here",
                    ["host": endpoint.host, "address": "\(listener.address.ip)"])
            }
            listeners.append(listener)
        }
        return listeners
    }

    private static func bound(
        _ endpoint: ListenerEndpoint, _ startup: Startup, sparePorts: [UInt16], isHalf: Bool,
        tls: ListenerTLS?
    ) throws(Failure) -> BoundListener {
        do {
            return try BoundListener(
                endpoint, SocketOptions(startup.configuration), sparePorts: sparePorts,
                isHalf: isHalf, tls: tls)
        } catch {
            throw Failure(error, startup, setting: "listeners")
        }
    }

    private static func started(
        _ directories: DataDirectories, _ startup: Startup, _ listeners: [BoundListener],
        _ security: PeerSecurity, _ descriptors: DescriptorBudget, _ watch: StepWatch
    ) throws(Failure) -> Node {
        let configuration = startup.configuration
        Crashes.noteTraps(in: "\(directories.first.path)/\(TableJobs.fileName)")
        return try Node(startup, directories, now: .now(), threads: true) {
            environment throws(Failure) in
            if startup.isTesting {
                environment.beforeJobStep = TestingMode.plantedTraps(in: directories.first.path)
            }
            let advertised: AdvertisedEndpoints = AdvertisedEndpoints(configuration, listeners)
            environment.endpoints = advertised.alone
            environment.nodeEndpoints = advertised.clustered
            environment.controllerEndpoints = advertised.controller
            environment.openFiles = descriptors.forLogs
            environment.descriptors = DescriptorLimit(descriptors.limit)
            environment.journalLimits.segments = { descriptors.forJournalFile }
            environment.journalLimits.sharedSegments = { descriptors.forJournal }
            environment.connect(with: security)
            let store = try startup.open(configuration.tier, of: "strom.tier")
            environment.services = Services.all(
                store: store,
                lake: try startup.open(configuration.lake.store, of: "strom.lake.store"))
            guard let takeover = try MetadataTakeover(startup, directories, store) else { return }
            watch.wait(for: "the object store to give the metadata")
            environment.archive = try takeover.run {
                watch.wait(for: "a broker to call, before this controller takes over")
                while !listeners.contains(where: { $0.takeCallOfNode() }) {
                    Thread.sleep(milliseconds: 20)
                }
                watch.wait(for: "the object store to give the metadata")
            } pause: {
                Thread.sleep(milliseconds: $0)
            }
        }
    }

    /// Checks that the node fits into the cluster that it joins.
    private static func checkIdentity(_ directories: DataDirectories, _ startup: Startup)
        throws(Failure)
    {
        let directory = directories.first
        let checks = JoinChecks(
            configuration: startup.configuration, clusterID: directory.log.properties.clusterID)
        guard directories.isNew else {
            return try checks.checkCluster(
                of: startup.metadataLocation.witness?.path ?? directory.path)
        }
        if !startup.hasChosenNode { try checks.checkNodeID() }
    }

    /// Checks that the address which is advertised to other nodes reaches this node.
    ///
    /// A node that has been a member before only logs a warning, because its cluster may need it.
    private func checkAddress(_ configuration: BrokerConfiguration) throws(Failure) {
        let own: [Endpoint] = AdvertisedEndpoints(configuration, listeners).clustered
        guard let endpoint = own.first(where: { $0.name == configuration.quorumListenerName })
        else { return }
        do throws(Failure) {
            try JoinChecks(configuration: configuration, clusterID: broker.clusterID)
                .checkAddress(host: endpoint.host, port: endpoint.port)
        } catch {
            guard directories.isNew else {
                return log.warning(error.sentence, ["advice": error.advice ?? ""])
            }
            try directories.forget()
            throw error
        }
    }

    private static func gateway(
        _ broker: LocalBroker, _ startup: Startup, _ listeners: [BoundListener],
        _ tokens: TokenVerifiers, _ quotas: QuotaLedger, _ security: SecurityHooks,
        _ diagnostics: Diagnostics, _ workers: WorkQueue, _ faults: FaultTable,
        lostVoters: [Int32: Int64]
    ) throws(Failure) -> Gateway {
        let configuration = startup.configuration
        let logs = startup.logs
        let sessions = FetchSessions(
            configuration, memory: broker.memory, random: SystemRandomNumberGenerator())
        let log = logs.log("network")
        let warnings = ClientWarnings(log)
        let principal = NodePrincipal.find(configuration, listeners, log)
        let table: ApiTable = startup.isTesting ? .withServices.withFaults : .withServices
        return try starting { () throws(Errno) in
            try Gateway(
                table.served { workers.add($0) },
                configuration: configuration, memory: broker.memory,
                isMetered: configuration.countsRequests,
                listeners: listeners,
                published: PublishedPort(startup.publishedPort, of: listeners[0].name),
                log: log
            ) { mailbox in
                LoopContext(
                    broker: broker, sessions: sessions, quotas: quotas, levels: logs.levels,
                    warnings: warnings, tokens: tokens, nodePrincipal: principal, mailbox: mailbox,
                    image: broker.enlist(mailbox), security: security, diagnostics: diagnostics,
                    lostVoters: lostVoters, faults: faults)
            }
        }
    }
}
