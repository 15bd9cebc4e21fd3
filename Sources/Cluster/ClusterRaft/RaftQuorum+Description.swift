import KafkaProtocol
import Raft
package import Syscalls

extension RaftQuorum {
    /// The node that leads, as far as this one knows.
    package var leaderID: Int32? { state.withLock { $0.node.leadership.leader?.rawValue } }

    /// The wall-clock time of the last update.
    package var wallTime: Timestamp { state.withLock { $0.wallTime } }

    /// Whether there are voters beside this node.
    package var hasOtherVoters: Bool {
        state.withLock { !$0.node.voters.isOnly($0.node.local.key) }
    }

    /// Waits until this node can read all metadata that is committed.
    ///
    /// The log's high watermark trails that of the Raft node. A broker that did not wait for the log would mistake its
    /// newest partitions for those of another cluster.
    package func isCaughtUp(within milliseconds: Int64) -> Bool {
        wait(milliseconds) {
            let committed = state.withLock { $0.node.isCaughtUp ? $0.node.highWatermark : nil }
            return committed.map { Offset($0) <= log.highWatermark } ?? false
        }
    }

    /// Whether enough voters run for a majority, as far as this node knows.
    package var canHaveMajority: Bool { state.withLock { $0.node.canHaveMajority } }

    /// Withdraws this node from all further elections.
    ///
    /// - Returns: whether it was the leader, and another voter can succeed it.
    package func retire() -> Bool {
        let wasLeader = state.withLock { $0.node.isLeader }
        step(.retire, mayWait: true)
        return wasLeader && hasOtherVoters
    }

    /// Whether another node leads after ``retire()``, or none can.
    package var hasHandedOver: Bool {
        state.withLock { state in
            !state.node.isLeader
                && (state.node.leadership.leader != nil || !state.node.canHaveMajority)
        }
    }

    private func wait(_ milliseconds: Int64, for condition: () -> Bool) -> Bool {
        let deadline = clock().advanced(byMilliseconds: milliseconds)
        while !condition() {
            guard clock() < deadline else { return false }
            Thread.sleep(milliseconds: 2)
        }
        return true
    }

    /// What this node knows without asking the leader.
    package var view: QuorumView {
        state.withLock { state in
            QuorumView(
                leaderID: state.node.leadership.leader?.rawValue,
                epoch: LeaderEpoch(rawValue: state.node.election.epoch.rawValue),
                elections: state.elections, voterCount: state.node.voters.voters.count,
                kraftVersion: state.node.memberships.latest.version,
                lag: state.node.lag)
        }
    }

    /// The number of voters that have not fetched for three seconds; nil unless this node leads.
    package func silentVoterCount(of node: Int32, now: Timestamp) -> Int? {
        let quorum: QuorumDescription = describe(now: now)
        guard quorum.leaderID == node else { return nil }
        return quorum.voters.count { $0.id != node && now.rawValue - $0.lastFetch.rawValue > 3000 }
    }

    /// The state of the quorum as this node knows it.
    ///
    /// Only the leader knows the other nodes' logs.
    package func describe(now: Timestamp) -> QuorumDescription {
        let moment = Moment(clock())
        let node = state.withLock { $0.node }
        func time(_ then: Moment?) -> Timestamp {
            then.map { Timestamp(rawValue: now.rawValue - (moment.rawValue - $0.rawValue)) }
                ?? Timestamp(rawValue: -1)
        }
        func member(_ key: ReplicaKey) -> QuorumDescription.Member {
            guard !key.matches(node.local.key) else {
                return .init(
                    id: key.id.rawValue, directory: node.local.key.directoryUuid,
                    endOffset: log.endOffset, lastFetch: now, lastCaughtUp: now)
            }
            let progress = node.followers.first { key.matches($0.key) }
            return .init(
                id: key.id.rawValue, directory: (progress?.key ?? key).directoryUuid,
                endOffset: progress.map { Offset($0.end) } ?? .none,
                lastFetch: time(progress?.lastFetch), lastCaughtUp: time(progress?.lastCaughtUp))
        }
        let observers = node.followers.map(\.key).filter { !node.voters.contains($0) }
        var endpoints: [Int32: [QuorumDescription.Endpoint]] = [:]
        for voter in node.voters.voters {
            endpoints[voter.key.id.rawValue] = voter.endpoints.map {
                .init(listener: $0.listener, host: $0.host, port: $0.port)
            }
        }
        return QuorumDescription(
            leaderID: node.leadership.leader?.rawValue ?? -1,
            epoch: LeaderEpoch(rawValue: node.election.epoch.rawValue),
            highWatermark: log.highWatermark, voters: node.voters.voters.map { member($0.key) },
            observers: observers.map(member), endpoints: endpoints)
    }
}
