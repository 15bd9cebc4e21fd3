internal import ArgumentParser
import ClusterBroker
import Commands
import LogEngine
import Syscalls

/// `strom storage restored`.
struct StorageRestored: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restored",
        abstract: "Declare that all nodes of a cluster were restored from a backup.",
        discussion: """
            Run it on every node, after you have put its files back and before you start
            it. A cluster cannot notice such a restore by itself. The first broker that
            starts then counts a loss for every partition, and aborts the transactions that
            were open. New schemas and producers get higher ids than those that the backup
            lacks. If only one node of several comes from a backup, use `renew` instead.

            EXAMPLES
              strom storage restored --data-dir /var/lib/strom
              strom storage restored --config server.properties
            """)

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: DirectoryOptions

    func run() throws {
        try options.changeStopped(dryRun, "marked as restored") { path, _ throws(Errno) in
            try DirectoryRenewal.declareRestored(PosixDisk(root: path))
            return "Marked \(path) as restored. The next start counts the loss."
        }
    }
}
