import ClusterPeers
import ClusterRaft
import ClusterReplication
import LogEngine
import Scheduling
import Syscalls

extension LocalBroker {
    /// Stops in order: everything is on the disk on return, and nothing is taken any more.
    ///
    /// Whoever runs the broker has ended its loops and its upkeep before.
    ///
    /// Logs are closed on so many threads at a time: each waits for the disk several times.
    ///
    /// - Returns: whether the next start need not look through the logs.
    package func stop(threads: Int = 1) -> Bool {
        endUpkeep()
        for service in services.reversed() { service.stop() }
        reconciler.fetchers.stop()
        syncs.stop()
        storeCleanedOffsets()
        storeTrustedTime()
        member.peers.stop()
        let isClean = Lock(quorum.close())
        let replicas = replicas.all
        ThreadGroup.forEach(replicas.count, threads: threads, name: "strom-close") { index in
            if !replicas[index].close() { isClean.withLock { $0 = false } }
        }
        return storeCheckpoints(of: self.replicas.inUse) && isClean.withLock { $0 }
    }
}
