import LogEngine
import Syscalls
import Telemetry

/// Tells the operator of damaged journals, until the copies that were kept of their files are deleted.
final class JournalAlerts: Sendable {
    private let core: BrokerCore
    /// The copies in each data directory that has an alert; nil until the directories were listed.
    private let copies = Lock<[String: [String]]?>(nil)

    /// An alert names so many partitions.
    private static let maxNames = 3

    init(_ core: BrokerCore) {
        self.core = core
    }

    /// The task that updates the alerts; it may block on disk I/O.
    var tasks: [PeriodicTask] { [PeriodicTask { [self] _ in update() }] }

    private func update() {
        let known = copies.withLock { $0 }
        guard known?.isEmpty != true else { return }
        var remaining: [String: [String]] = [:]
        for directory in core.storage.directories where directory.isOnline {
            let disk = directory.files.disk
            let damage = directory.files.journal?.damage
            let listed = known == nil ? try? JournalDamage.copies(on: disk) : known?[directory.path]
            let names = (listed ?? []).filter { Self.exists($0, on: disk) }
            guard !names.isEmpty || damage?.isKept == false else {
                core.brokerLog.alerts.clear(.damagedJournal, subject: directory.path)
                continue
            }
            remaining[directory.path] = names
            core.brokerLog.alerts.raise(Self.alert(of: directory.path, damage, copies: names))
        }
        copies.withLock { [remaining] in $0 = remaining }
    }

    private static func exists(_ name: String, on disk: any Disk) -> Bool {
        do throws(Errno) {
            _ = try disk.open(name, .read)
            return true
        } catch {
            return error != .noSuchFile
        }
    }

    /// `damage` is nil if an earlier start has found it.
    private static func alert(
        of path: String, _ damage: JournalDamage?, copies: [String]
    ) -> NodeAlert {
        var problem = "the journal in \(path) was damaged"
        if let hit = damage?.hit, !hit.isEmpty { problem += " in records of \(list(hit))" }
        if let unsure = damage?.unsure, !unsure.isEmpty {
            problem += "; the newest records of \(list(unsure)) may be lost"
        }
        let ending =
            copies.isEmpty
            ? "The next start ends this alert."
            : "Delete \(copies.joined(separator: " and ")) there to end this alert."
        return NodeAlert(
            .damagedJournal, subject: path, problem: problem,
            advice: "Check the disk. The broker's log names the partitions. \(ending)")
    }

    private static func list(_ names: Set<String>) -> String {
        let first = names.sorted().prefix(maxNames).joined(separator: ", ")
        return names.count > maxNames ? "\(first) and \(names.count - maxNames) more" : first
    }
}
