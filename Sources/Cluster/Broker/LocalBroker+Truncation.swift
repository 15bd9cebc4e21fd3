import LogEngine
import Syscalls
import Telemetry

/// Records that followers remove because their leader does not have them.
extension LocalBroker {
    static var truncationChores: [Chore] {
        [Chore { broker, _ in broker.truncateFollowers() }]
    }

    /// Does the truncations that wait, all with one change of the checkpoints.
    ///
    /// The thread that writes checkpoints calls it, so that none of them is written meanwhile.
    func truncateFollowers() {
        let truncations = hosting.fetchers.surroundings.takeTruncations()
        guard !truncations.isEmpty else { return }
        for each in truncations
        where each.replica.prepareTruncation(at: each.divergence, from: each.position) {
            cleaning.withLock { $0.hasNews = true }
        }
        let hasCleanedOffsets = storeCleanedOffsets()
        // Without the checkpoints the next start could take what is removed for damage.
        let used = replicas.inUse
        let stored = hosting.directories.filter { directory in
            directory.isOnline && hasCleanedOffsets
                && storeCheckpoints(of: hosting.share(of: directory, in: used), in: directory)
        }
        for each in truncations {
            let isDone =
                stored.contains { $0 === hosting.directory(of: each.replica) } && truncate(each)
            if isDone {
                each.done()
            } else if each.replica.status.isOnline {
                hosting.fetchers.surroundings.postpone(each)
            }
        }
    }

    /// - Returns: false if the disk has refused.
    private func truncate(_ truncation: Truncation) -> Bool {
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
            return true
        } catch {
            hosting.noteIfInterrupted(replica)
            notices.tellTrouble(of: replica)
            return false
        }
    }
}
