import ClusterMetadata
import ClusterReplication
import Configuration
import LogEngine
import Scheduling
import Syscalls
import Telemetry

/// What a start creates before it reads the metadata: storage, memory, services, fetchers and coordinators.
///
/// ``BrokerCore`` takes them over, and all parts of a running broker get them from there. ``ReplicaReconciler`` gets
/// them from here, because it opens the logs before the core exists, and because the core keeps it alive.
struct BrokerResources {
    let storage: NodeStorage
    let services: [any Service]
    let jobs: TableJobs
    let memory: MemoryLedger
    let execution: Execution
    let interleave: @Sendable () -> Void
    let fetchers: ReplicaFetchers
    let coordinators: Coordinators
    let brokerLog: BrokerLog
    let wallClock: Lock<Timestamp>
    let reopener: ReplicaReopener
    let replicas = Replicas()
    let undecided = Lock(UndecidedPartitions())
    let rebuilder = ReplicaRebuilder()
    let deletedNames = DeletedNames()

    /// Opens the data directories and creates the services; no log is opened yet.
    init(
        _ environment: BrokerEnvironment, _ configuration: BrokerConfiguration,
        random: any RandomNumberGenerator & Sendable = SystemRandomNumberGenerator(),
        threads: Bool = false, now: Timestamp
    ) throws(ClusterError) {
        brokerLog = BrokerLog(to: environment.log)
        memory = MemoryLedger(configuration, of: environment.memory)
        execution = Execution(threads: threads, scheduler: environment.serviceWork)
        interleave = environment.interleave
        jobs = TableJobs(environment, node: configuration.nodeID)
        var environment = environment
        environment.journalLimits.ledger = memory
        if environment.path.isEmpty { environment.path = configuration.dataDirectories.first ?? "" }
        do throws(Errno) {
            let directories = try environment.directories(
                journalBytes: configuration.logs.journalBytes, random: random, brokerLog: brokerLog)
            let context = ServiceContext(
                configuration: configuration, clock: environment.clock,
                files: directories[0].files, random: random,
                execution: execution,
                memory: memory, produced: environment.produced, log: brokerLog.log,
                alerts: brokerLog.alerts)
            let syncs = SyncQueue(
                disk: environment.disk, others: environment.otherDirectories.map(\.disk),
                journals: directories.compactMap(\.files.journal))
            services = try environment.services.map { factory throws(Errno) in
                try factory.make(context)
            }.compactMap { $0 }
            fetchers = ReplicaFetchers(
                configuration, network: environment.network, clock: environment.clock,
                faults: ReplicaFaultLog(to: environment.log))
            storage = NodeStorage(
                directories, unusable: environment.unusableDirectories, syncs: syncs,
                brokerLog: brokerLog)
            coordinators = try Coordinators(configuration, memory: memory, log: brokerLog.log)
        } catch {
            throw .storage("The data directory cannot be read: \(error)")
        }
        wallClock = Lock(now)
        fetchers.context.tell(now)
        reopener = ReplicaReopener(
            node: configuration.nodeID, storage: storage, replicas: replicas, fetchers: fetchers,
            wallClock: wallClock)
    }
}
