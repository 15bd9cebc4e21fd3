package import ClusterBroker
import ClusterMetadata
import Configuration
import LogEngine
package import Syscalls
import Telemetry

/// A node's life cycle, from its open data directories to the clean shutdown markers; it has no sockets or threads of its own.
///
/// The process (``Broker``) and the simulation take the same steps: ``join(now:)`` until the node serves, ``leave()``
/// until it may stop, and ``stop(endingRequests:awaitingTasks:)``. All of them run on one thread.
package final class Node {
    /// How far a node has joined its cluster.
    package enum Progress {
        case waiting
        case serving
        /// The cluster has refused the identity that a new node guessed. Its data directories are empty again, and
        /// the next start chooses another one.
        case mustBeginAnew
    }

    package let broker: LocalBroker
    private let startup: Startup
    private let directories: DataDirectories
    private let log: Log
    private var joining: Joining?
    private var leaving: Leaving?
    /// The cluster to which the other controllers belong, if it is not this node's.
    private var other: QuorumDiscovery.OtherCluster?

    private var directory: DataDirectory { directories.first }

    /// Recovers the logs and the metadata from the disk, and starts the broker.
    ///
    /// `equip` adds what the directories cannot supply: addresses, network, clock and object store.
    package init(
        _ startup: Startup, _ directories: DataDirectories, now: Timestamp, threads: Bool,
        equip: (inout BrokerEnvironment) throws(Failure) -> Void
    ) throws(Failure) {
        self.startup = startup
        self.directories = directories
        log = startup.logs.log("broker")
        let directory = directories.first
        try directories.begin()
        var environment = directories.environment(endpoints: [])
        environment.log = log
        environment.formsQuorum = startup.formsQuorum && !directories.othersHavePartitions
        try equip(&environment)
        do {
            broker = try LocalBroker.start(
                environment, configuration: startup.configuration, random: startup.host.random(),
                now: now, threads: threads)
        } catch {
            throw Failure(
                "the broker cannot start: \(error.message)", advice: directory.adviceAfterFailure)
        }
        if directory.log.properties.isOfKafka {
            log.info("took over a data directory of Apache Kafka", ["data": directory.path])
        } else if directory.log.isNew {
            log.info(
                "created a new data directory",
                ["data": directory.path, "cluster": directory.log.properties.clusterID])
        }
    }

    // MARK: Joining

    /// Takes the steps into the cluster that are possible now; requests of other nodes must be answered meanwhile.
    package func join(now: Timestamp) throws(Failure) -> Progress {
        if joining == nil, !broker.isServing {
            // A broker without a volume is empty at every start, and may have to wait for its predecessor's session.
            let mayReturnEmpty: Bool =
                startup.configuration.diskless.isDefault && !startup.hasChosenNode
            joining = Joining(broker, isNew: directories.isNew && !mayReturnEmpty)
        }
        let isDone: Bool?
        do {
            isDone = try joining?.advance(now: now, isElsewhere: isElsewhere)
        } catch {
            try forgetIdentity(after: error)
            return .mustBeginAnew
        }
        guard !broker.core.isDecommissioned else {
            throw Failure(
                "node \(broker.nodeID) was decommissioned",
                advice: "To add this machine again, start it with empty data directories.")
        }
        if isDone == false { return .waiting }
        joining = nil
        FirstStart.forget(on: directory.disk)
        return .serving
    }

    private func isElsewhere() -> Bool {
        other = QuorumDiscovery.otherCluster(
            than: broker.clusterID, startup.configuration, startup.host)
        if let other, !directories.isNew {
            log.error(
                "a controller belongs to another cluster than the data directory; correct its address, or log.dirs",
                ["address": "\(other.address)", "cluster": other.id, "own": broker.clusterID])
        }
        return other != nil
    }

    /// Empties the directories of a new node that the cluster has refused.
    ///
    /// It returns if another start can succeed: another new broker was faster and has the same node id, or the
    /// cluster turns out to have another id.
    private func forgetIdentity(after error: ClusterError) throws(Failure) {
        let isNew = directories.isNew
        switch error {
        case .inconsistentClusterID where startup.metadataLocation.isReplaced:
            throw Failure(
                "the cluster at \(other.map { "\($0.address)" } ?? "") has the ID \(other?.id ?? ""), "
                    + "but the data directories belong to \(broker.clusterID)",
                advice: "Correct the addresses of the controllers, or log.dirs.")
        case .inconsistentClusterID:
            // The cluster was down when this node guessed its id.
            if isNew, startup.given.clusterID == nil { return try directories.forget() }
            throw Failure(
                "the cluster at \(other.map { "\($0.address)" } ?? "") has the ID \(other?.id ?? ""), "
                    + "but this new node has \(broker.clusterID)",
                advice:
                    "Delete the data directory \(directory.path), which has no records, and "
                    + "start the node again while the cluster runs. If CLUSTER_ID is set, correct it."
            )
        case .duplicateBroker where isNew:
            try directories.forget()
            if startup.hasChosenNode { return }
            throw Failure(
                "another broker of the cluster has the node id \(broker.nodeID)",
                advice: "Choose another one with --override node.id=ID.")
        case .invalidConfig(let sentence) where isNew:
            try directories.forget()
            throw Failure(sentence, advice: "Set strom.tier as on the other nodes.")
        default:
            throw Failure("the broker cannot join its cluster: \(error.message)")
        }
    }

    // MARK: Stopping

    /// Takes the steps of the controlled shutdown that are possible now.
    ///
    /// - Returns: whether the node may stop.
    package func leave() -> Bool {
        if leaving == nil { leaving = Leaving(broker.core) }
        return leaving?.advance() == true
    }

    /// Waits until it is worth calling ``join(now:)`` or ``leave()`` again.
    func wait() {
        joining?.wait()
        leaving?.wait()
    }

    /// Stops in order: requests, tasks, the broker with its logs, and last the clean markers.
    ///
    /// `endingRequests` returns when no request is served any more, and `awaitingTasks` when the tasks, which
    /// were told to end, have ended.
    package func stop(endingRequests: () -> Void, awaitingTasks: () -> Void) {
        endingRequests()
        broker.endBackgroundWork()
        awaitingTasks()
        if broker.stop(threads: broker.configuration.logs.recoveryThreads) {
            do {
                try directories.markClean(brokerEpoch: broker.epoch)
            } catch {
                log.error("the clean marker was not written", ["reason": "\(error)"])
            }
        }
        log.info("stopped")
    }
}
