import ClusterAlerts
import LogEngine
import Telemetry

extension BrokerLog {
    /// Reports that the trouble of a data directory has changed; nil for none.
    ///
    /// Logs that find no room or fail have their own lines in the log.
    func tell(
        _ trouble: DiskFault?, after before: DiskFault?, of directory: HostedDirectory
    ) {
        let fields: KeyValuePairs = ["directory": directory.path]
        if trouble == .hanging {
            log.error(
                "the disk does not answer; other nodes take over from this one where they can",
                fields)
        } else if before == .hanging {
            log.info("the disk answers again", fields)
        }
        if trouble == nil { alerts.clear(.disk, subject: directory.path) }
    }

    /// Raises the alert of a data directory, or brings it up to date.
    func alert(
        _ trouble: DiskFault, of directory: HostedDirectory, failedLog: TopicPartition?,
        stopsWrites: Bool
    ) {
        let (problem, advice) = Self.words(
            for: trouble, failedLog: directory.isOnline ? failedLog : nil)
        alerts.raise(
            NodeAlert(
                .disk, subject: directory.path,
                problem: "the data directory \(directory.path) \(problem)", advice: advice,
                stopsWrites: stopsWrites))
    }

    private static func words(
        for trouble: DiskFault, failedLog: TopicPartition?
    ) -> (problem: String, advice: String) {
        switch (trouble, failedLog) {
        case (.full, _):
            (
                "is full",
                "Make room, or delete topics or records. The node returns to its in-sync sets by itself."
            )
        case (.hanging, _):
            (
                "does not answer",
                "Check the disk. The node returns to its in-sync sets by itself when the disk answers."
            )
        case (.failed, let log?):
            (
                "has failed to store \(log)",
                "Check the disk. When it works, the node copies a log that has a leader elsewhere anew, "
                    + "once. Otherwise start the node again."
            )
        case (.failed, nil): ("has failed", "Repair or replace the disk, and start the node again.")
        }
    }
}
