import ClusterMetadata
import ClusterPeers
import ClusterRaft
import ClusterReplication
import ClusterTransactions
import EventLoop
import LogEngine
import Scheduling
import Syscalls

extension LocalBroker {
    /// Makes the waits of ``scheduler``, ``cleaner``, ``mover`` and ``transactionDriver`` return false.
    package func endBackgroundWork() {
        core.signal.stop()
        transactions.driver.post(.stop)
        mover.stop()
        cleaner.stop()
    }

    /// Stops in order: everything is on the disk on return, and nothing is taken any more.
    ///
    /// Whoever runs the broker has ended its loops and its background threads before. Logs are closed on so many
    /// threads at a time: each waits for the disk several times.
    ///
    /// - Returns: whether the next start need not look through the logs.
    package func stop(threads: Int = 1) -> Bool {
        endBackgroundWork()
        for service in services.reversed() { service.stop() }
        core.reconciler.fetchers.stop()
        syncs.stop()
        cleaner.storeCleanedOffsets()
        trustedClock.store()
        core.member.peers.stop()
        let isClean = Lock(quorum.close())
        let replicas = replicas.all
        ThreadGroup.forEach(replicas.count, threads: threads, name: "strom-close") { index in
            if !replicas[index].close() { isClean.withLock { $0 = false } }
        }
        return checkpoints.store(of: self.replicas.inUse) && isClean.withLock { $0 }
    }
}
