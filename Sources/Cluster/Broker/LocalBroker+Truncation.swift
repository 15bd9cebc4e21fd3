import LogEngine
import Syscalls
import Telemetry

/// Records that followers remove because their leader does not have them.
extension LocalBroker {
    static var truncationChores: [Chore] {
        [
            Chore(everyMs: 1000) { broker, round in broker.reopenHalfCut(now: round.wallTime) },
            Chore { broker, _ in broker.truncateFollowers() },
        ]
    }

    /// Does the truncations that wait, all with one change of the checkpoints.
    ///
    /// The thread that writes checkpoints calls it, so that none of them is written meanwhile.
    func truncateFollowers() {
        let truncations = hosting.fetchers.surroundings.takeTruncations()
        guard !truncations.isEmpty else { return }
        for each in truncations {
            each.replica.prepareTruncation(at: each.divergence, from: each.position)
        }
        // Without the checkpoints the next start could take what is removed for damage.
        let used = replicas.inUse
        let stored = hosting.directories.filter { directory in
            directory.isOnline
                && storeCheckpoints(of: hosting.share(of: directory, in: used), in: directory)
        }
        for each in truncations {
            if stored.contains(where: { $0 === hosting.directory(of: each.replica) }) {
                truncate(each)
            } else {
                hosting.fetchers.surroundings.truncate(each)
            }
        }
    }

    private func truncate(_ truncation: Truncation) {
        let replica = truncation.replica
        do throws(LogError) {
            let lost = try replica.truncate(
                at: truncation.divergence, from: truncation.position,
                now: hosting.fetchers.surroundings.wallTime)
            if let lost {
                notices.log.warning(
                    "a follower removed committed records that its leader does not have",
                    [
                        "partition": "\(replica.partition)", "from": "\(lost.lowerBound)",
                        "to": "\(lost.upperBound)",
                    ])
            }
        } catch {
            notices.tellTrouble(of: replica)
            if replica.isHalfCut, error != .outOfService { halfCut.withLock { $0.append(replica) } }
        }
        truncation.done()
    }

    /// Puts the logs in service again whose truncation has found no room, or no descriptor.
    ///
    /// One that the disk still refuses waits for the next call.
    private func reopenHalfCut(now: Timestamp) {
        for replica in halfCut.withLock({ $0 }) {
            do throws(LogError) {
                let first = try replica.reopen(on: nodeID, now: now)
                if let first { hosting.fetchers.surroundings.truncate(first) }
                hosting.fetchers.resume(PartitionKey(replica))
            } catch {
                notices.tellTrouble(of: replica)
            }
        }
        halfCut.withLock { $0.removeAll { !$0.isHalfCut } }
    }
}
