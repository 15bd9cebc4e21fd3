package import Bytes
package import ClusterMetadata
package import ClusterPeers
package import ClusterRaft
import EventLoop
package import LogEngine
package import Scheduling
package import Syscalls
package import Telemetry

/// What a broker finds when it starts.
package struct BrokerEnvironment: Sendable {
    /// The root of the data directory.
    package var disk: any Disk
    /// The factories of the services that run in the broker.
    package var services: [ServiceFactory] = []
    package var clusterID: String
    /// The data directory's identifier, as `meta.properties` has it.
    package var directoryID: Uuid
    /// The ids that it had before.
    package var formerIDs: [Uuid] = []
    /// The path of the data directory as the settings have it.
    package var path = ""
    /// Whether it can have partitions, and not only the metadata log.
    package var holdsPartitions = true
    package var otherDirectories: [LogDirectoryInfo] = []
    /// The paths of data directories that cannot be used.
    package var unusableDirectories: [String] = []
    /// Whether the previous shutdown was clean.
    package var wasStoppedClean: Bool
    /// Where the broker can be reached by now.
    package var endpoints: [Endpoint]
    /// Where other nodes reach it: the same endpoints, each with a host.
    package var nodeEndpoints: [Endpoint]
    /// Where the nodes of the quorum reach this one; empty if they use the endpoints of the brokers.
    package var controllerEndpoints: [Endpoint] = []
    /// Whether this node begins as the only voter if all bootstrap servers are new.
    package var formsQuorum = false
    /// Whether the data directory was created by this start.
    package var isNew: Bool
    /// Whether Apache Kafka has written the data directory.
    package var isOfKafka = false
    /// The metadata that the start has found in the object store, which replaces that on the disk.
    package var archive: ClaimedArchive?
    /// The monotonic clock.
    package var clock: @Sendable () -> Instant
    /// How many files of logs may be open at a time.
    package var openFiles: Int
    /// The limit that those files share with the rest of the process.
    package var descriptors: DescriptorLimit = .unlimited
    /// How many bytes after a log's recovery point the next start may rescan, to save writing auxiliary files.
    package var smallTail: Int
    /// The thresholds and descriptor limits of the journals; `strom.journal.bytes` also limits their size.
    package var journalLimits = Journal.Limits()
    /// Bytes of the machine's memory; 0 where they are not known.
    package var memory: Int
    /// Files that startup has written under temporary names; the broker renames them before it joins the cluster.
    package var replacements: Replacements
    /// Where an operator is told what went wrong.
    package var log: Log
    package var network: PeerNetworkFactory
    /// In a simulation: does what would be the work of the quorum's threads.
    package var later: Execution.Scheduler?
    /// In a simulation: does what would be the work of the services' threads.
    ///
    /// Without it, a broker without threads does their work at once.
    package var serviceWork: Execution.Scheduler?
    /// In a simulation: lets other threads run between the steps of publishing an image.
    package var interleave: @Sendable () -> Void = {}
    /// With `--testing`: runs before each step of a table's job, and may trap.
    package var beforeJobStep: (@Sendable (TableJob) -> Void)?
    /// Counts the bytes that producers write.
    let produced = ChangeCount()

    package init(
        disk: any Disk, clusterID: String, directoryID: Uuid, wasStoppedClean: Bool,
        endpoints: [Endpoint], nodeEndpoints: [Endpoint]? = nil, isNew: Bool = false,
        clock: @escaping @Sendable () -> Instant = { .now() }, openFiles: Int = 1024,
        smallTail: Int = 64 << 10, memory: Int = 0,
        replacements: Replacements? = nil, log: Log = Logs.silent,
        security: PeerSecurity = PeerSecurity()
    ) {
        self.disk = disk
        self.clusterID = clusterID
        self.directoryID = directoryID
        self.wasStoppedClean = wasStoppedClean
        self.endpoints = endpoints
        self.nodeEndpoints = nodeEndpoints ?? endpoints
        self.isNew = isNew
        self.clock = clock
        self.openFiles = openFiles
        self.smallTail = smallTail
        self.memory = memory
        self.replacements = replacements ?? Replacements(on: disk)
        self.log = log
        network = Self.network(of: clusterID, with: security)
    }

    /// Sets how the broker connects to other nodes.
    package mutating func connect(with security: PeerSecurity) {
        network = Self.network(of: clusterID, with: security)
    }

    private static func network(of clusterID: String, with security: PeerSecurity)
        -> PeerNetworkFactory
    {
        { clientID, timer in
            Peers(clientID: clientID, clusterID: clusterID, security: security, timer: timer)
        }
    }
}
