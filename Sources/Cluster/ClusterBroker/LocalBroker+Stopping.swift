import ClusterMetadata
import ClusterPeers
import ClusterRaft
import ClusterReplication
import ClusterTransactions
import EventLoop
import LogEngine
import Scheduling
import Syscalls

// A broker ends in three steps, which `Node` takes: ``Leaving``, `endBackgroundWork` and `stop`.

/// The controlled shutdown: a broker hands over what it does for the cluster, as far as others can take it.
///
/// First its partitions get other leaders, and then the quorum does. It takes some seconds at most. No step waits.
package struct Leaving {
    private enum Stage: Equatable {
        case partitions(until: Instant)
        /// The successor may need this node's vote: the other voters refuse theirs until they have heard of the
        /// resignation.
        case quorum(until: Instant)
        case done
    }

    private let broker: BrokerCore
    private var stage = Stage.done
    private var waits: WaitLog

    /// Bounds the wait for new leaders of its partitions, because a supervisor waits only some seconds for a stop.
    private static let maxLeaveMs: Int64 = 3_000
    /// Bounds the wait for a new leader of the quorum, for the same reason.
    private static let maxHandoverMs: Int64 = 500

    /// Asks the controller for other leaders; the broker counts as serving no more.
    package init(_ broker: BrokerCore) {
        self.broker = broker
        waits = WaitLog(of: broker, firstMs: 1_000)
        broker.hasJoined = false
        guard broker.isClustered, !broker.isDecommissioned else { return }
        broker.member.change { lifecycle, now in lifecycle.leave(at: now) }
        stage = .partitions(until: broker.clock().advanced(byMilliseconds: Self.maxLeaveMs))
    }

    /// Takes the steps that are possible now.
    ///
    /// - Returns: whether the broker may stop.
    package mutating func advance() -> Bool {
        let now = broker.clock()
        let quorum = broker.quorum
        // Without a majority nobody can take over, as when all nodes are stopped at the same time.
        if case .partitions(let end) = stage,
            now >= end || !quorum.canHaveMajority
                || broker.member.wait(for: .ended, milliseconds: 0)
        {
            if now >= end { waits.giveUp(.handover) }
            let needsSuccessor = quorum.retire()
            let end = broker.clock().advanced(byMilliseconds: Self.maxHandoverMs)
            stage = needsSuccessor ? .quorum(until: end) : .done
        }
        if case .quorum(let end) = stage, now >= end || quorum.hasHandedOver {
            if now >= end { waits.giveUp(.successor) }
            stage = .done
        }
        if case .partitions = stage { waits.note(.handover) }
        return stage == .done
    }

    /// Waits until it is worth calling ``advance()`` again.
    package func wait() { Thread.sleep(milliseconds: 2) }
}

extension LocalBroker {
    /// Makes the waits of ``scheduler``, ``cleaner``, ``mover`` and ``transactionDriver`` return false.
    package func endBackgroundWork() {
        core.signal.stop()
        transactions.driver.post(.stop)
        mover.stop()
        cleaner.stop()
    }

    /// Shuts down cleanly: on return, all data is durable and no more writes are accepted.
    ///
    /// The caller must have stopped the event loops and background threads. Logs are closed on `threads` threads in
    /// parallel, because each close waits for the disk several times.
    ///
    /// - Returns: whether the next start need not look through the logs.
    package func stop(threads: Int = 1) -> Bool {
        endBackgroundWork()
        for service in services.reversed() { service.stop() }
        core.filteringQueue.stop(waitingMs: 1000)
        core.patternQueue.stop(waitingMs: 1000)
        core.fetchers.stop()
        syncs.stop()
        quorum.uploader?.stop()
        cleaner.storeCleanedOffsets()
        trustedClock.store()
        disks.standby.stop()
        core.member.peers.stop()
        let journals = core.storage.directories.filter(\.isOnline).compactMap(\.files.journal)
        let areEmptied = journals.map { $0.close(threads: threads) }.allSatisfy(\.self)
        let isClean = Lock(quorum.close() && areEmptied)
        let replicas = replicas.all
        ThreadGroup.forEach(replicas.count, threads: threads, name: "strom-close") { index in
            if !replicas[index].close() { isClean.withLock { $0 = false } }
        }
        return checkpoints.store(of: self.replicas.inUse) && isClean.withLock { $0 }
    }
}
