import LogEngine
import Telemetry

extension BrokerLog {
    /// Reports that the fault of a data directory has changed; nil for none.
    ///
    /// Logs that find no room or fail have their own lines in the log.
    func tell(
        _ fault: DiskFault?, after before: DiskFault?, of directory: HostedDirectory
    ) {
        let fields: KeyValuePairs = ["directory": directory.path]
        if fault == .hanging {
            log.error(
                "the disk does not answer; other nodes take over from this one where they can",
                fields)
        } else if before == .hanging {
            log.info("the disk answers again", fields)
        }
        if fault == nil { alerts.clear(.disk, subject: directory.path) }
    }

    /// Raises the alert of a data directory, or brings it up to date.
    func alert(
        _ fault: DiskFault, of directory: HostedDirectory, failedLog: TopicPartition?,
        stopsWrites: Bool
    ) {
        let (problem, advice) = Self.words(
            for: fault, failedLog: directory.isOnline ? failedLog : nil)
        alerts.set(
            .disk, subject: directory.path,
            problem: "the data directory \(directory.path) \(problem)", advice: advice,
            stopsWrites: stopsWrites)
    }

    private static func words(
        for fault: DiskFault, failedLog: TopicPartition?
    ) -> (problem: String, advice: String) {
        switch (fault, failedLog) {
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
