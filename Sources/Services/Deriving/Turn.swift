import KafkaMessages
import KafkaProtocol

/// A derived partition in one round of its ``SourceFollower``.
struct Turn {
    let partition: Derivation.Partition
    let log: DerivedLog
    var report: ControlTableRequest.Reports
    /// What its scan has found in this round; nil if that has read nothing.
    var expired: [ExpiryScan.Row]?

    /// Whether the source has had nothing more.
    var isCaughtUp: Bool {
        !report.isStopped && report.problem == nil
            && (0...log.end.rawValue).contains(report.sourceEnd)
    }

    /// Whether the source has also learned that all is committed.
    var isSettled: Bool { isCaughtUp && report.committedEnd == log.end.rawValue }
}
