package import Bytes
package import Configuration
import KafkaProtocol
package import Syscalls

/// Truncates a damaged log on an operator's order; a start never does that by itself (ST9).
extension PartitionLog {
    /// Opens a damaged log as if nothing had been promised of the damaged segment, so that it ends before the damage.
    ///
    /// What is cut off stays in `.torn` files. The segments before are trusted as far as `recovery` trusts them. If
    /// this is interrupted, the log is still damaged, since it is shorter than its checkpoints or checks say.
    package static func salvage(
        _ directory: String, at damage: LogDamage, in files: OpenFiles, topicID: Uuid,
        configuration: TopicConfiguration, recovery: RecoveryPlan, now: Timestamp
    ) throws(LogError) -> PartitionLog {
        let found: LogFiles?
        do throws(Errno) { found = try LogFiles(in: directory, on: files.disk) } catch {
            throw .disk(error)
        }
        var plan: RecoveryPlan = recovery
        plan.isClean = false
        plan.promised = .zero
        plan.ignoresJournal = true
        // The offset of the damage may come from a damaged header, and then lies in a later segment.
        let bases: [Offset] = found?.segments.filter { $0 <= damage.offset } ?? []
        for base in bases.reversed() + [.zero] {
            plan.recoveryPoint = min(base, recovery.recoveryPoint)
            let log: PartitionLog
            do throws(LogError) {
                log = try PartitionLog(
                    opening: directory, in: files, topicID: topicID, configuration: configuration,
                    recovery: plan, now: now)
            } catch .damaged {
                continue
            }
            do throws(Errno) { try log.forgetJournal() } catch { throw .disk(error) }
            return log
        }
        throw .damaged(damage)
    }

    private func forgetJournal() throws(Errno) {
        try voidJournalEntries()
        guard let checks = try LogFiles(in: directory, on: disk)?.journalChecks else { return }
        for check in checks { try disk.remove(path(check.fileName)) }
        try disk.syncDirectory(directory)
    }
}
