import ClusterMetadata

/// Chooses a leader by comparing logs, when every in-sync replica has been down or has restarted (KIP-966).
///
/// Nothing was committed without the candidates, so each of them should have all committed records. But a candidate may
/// have lost its page cache, or run on a copy of its directory. So the brokers report where their logs end, and the log
/// with the newest epoch, and then the highest offset, wins.
package struct LogElection {
    struct Winner: Equatable {
        let broker: Int32
        let standing: Completeness
    }

    /// What is known of the winner's log.
    enum Completeness {
        /// It has all committed records.
        case complete
        /// It is the best of all candidates, but each may have lost its page cache.
        case unsynced
        /// It is the best that could be had.
        case unclean
    }

    private let partition: PartitionImage
    /// The logs that could lead now, the preferred leader's first.
    private var intact: [(broker: Int32, log: LogReport)] = []
    /// The brokers that run, and whose log or directory does not work.
    private(set) var broken: [Int32] = []

    init(_ partition: PartitionImage, logs: [Int32: LogReport], in image: MetadataImage) {
        self.partition = partition
        for broker in partition.replicas where image.brokers[broker]?.isUsable == true {
            if !image.hasDirectory(of: partition, on: broker)
                || logs[broker]?.condition == .outOfService
            {
                broken.append(broker)
            } else if let log = logs[broker] {
                intact.append((broker, log))
            }
        }
    }

    /// The leader; nil if the partition goes on waiting.
    ///
    /// With `isOverdue`, replicas that have not reported are ignored, unless only they can have all records.
    func winner(isOverdue: Bool, allowsUnclean: () -> Bool) -> Winner? {
        let candidates = partition.isDisputed ? [] : partition.candidates
        let answers = intact.filter { candidates.contains($0.broker) }
        let haveAllAnswered = candidates.allSatisfy(hasAnswered)
        if let best = Self.best(of: answers) {
            if answers.contains(where: { $0.log.condition == .synced }) {
                return haveAllAnswered || isOverdue
                    ? Winner(broker: best, standing: .complete) : nil
            }
            if haveAllAnswered { return Winner(broker: best, standing: .unsynced) }
        }
        guard isOverdue || partition.replicas.allSatisfy(hasAnswered), allowsUnclean() else {
            return nil
        }
        let disputed = intact.filter { $0.broker == partition.disputedLeader }
        return Self.best(of: disputed.isEmpty ? intact : disputed).map {
            Winner(broker: $0, standing: .unclean)
        }
    }

    /// For whom the partition waits, and why.
    package var wait: ElectionWait {
        let known = partition.candidates
        let candidates = known.isEmpty ? partition.lastKnownEligibleLeaders : known
        if partition.isDisputed {
            return .operatorsChoice(leader: partition.disputedLeader, followers: known.sorted())
        }
        let absent = candidates.filter { !hasAnswered($0) }.sorted()
        let answers = intact.filter { candidates.contains($0.broker) }
        if answers.contains(where: { $0.log.condition == .synced }) { return .answers(of: absent) }
        guard answers.isEmpty else { return .allCandidates(absent: absent) }
        guard Set(absent) != Set(partition.replicas) else { return .anyReplica(on: absent) }
        return .candidate(absent: absent, broken: candidates.filter(broken.contains).sorted())
    }

    private func hasAnswered(_ broker: Int32) -> Bool {
        broken.contains(broker) || intact.contains { $0.broker == broker }
    }

    /// Returns the broker with the best log; the first one wins a tie.
    private static func best(of logs: [(broker: Int32, log: LogReport)]) -> Int32? {
        guard var best = logs.first else { return nil }
        for next in logs where next.log.isAhead(of: best.log) { best = next }
        return best.broker
    }
}
