import KafkaProtocol
package import LogEngine
package import Syscalls
package import Telemetry

/// Logs the faults of replicas, each once.
package final class ReplicaFaultLog: Sendable {
    let log: Log
    private let reported = Lock(ReportedFaults())

    package init(to log: Log) {
        self.log = log
    }

    /// Reports once that a log failed or cannot grow, and that it can be used again.
    package func logFault(of replica: Replica) {
        guard let fault = replica.takeFault(),
            reported.withLock({ $0.note(fault, of: replica.partition) })
        else { return }
        let fields: KeyValuePairs = ["partition": "\(replica.partition)"]
        if fault == .recovered {
            log.info(fault.sentence, fields)
        } else {
            log.error(fault.sentence, fields)
        }
    }

    /// Reports the transactions that a leader has aborted after an unclean election or another loss, each once.
    package func logAborts(of replica: Replica) {
        for aborted in replica.state.withLock({ $0.recovery.takeUnreported() }) {
            log.warning(
                "aborted a transaction that was open at an unclean election",
                [
                    "partition": "\(replica.partition)",
                    "producer": "\(aborted.producerID.rawValue)",
                    "offset": "\(aborted.offsets.lowerBound.rawValue)",
                ])
        }
    }

    /// Reports partitions whose oldest records have a timestamp in the future; each once, and of many the
    /// first ones.
    package func keptByTimestamps(_ timestamps: [TopicPartition: Timestamp]) {
        let new = reported.withLock { $0.note(kept: Set(timestamps.keys)) }
        for partition in new.prefix(BrokerLog.maxLines) {
            log.warning(
                "a timestamp in the future keeps retention from deleting records by age",
                ["partition": "\(partition)", "timestamp": timestamps[partition]?.iso8601 ?? ""])
        }
        if new.count > BrokerLog.maxLines {
            log.warning(
                "more partitions have timestamps in the future",
                ["partitions": "\(new.count - BrokerLog.maxLines)"])
        }
    }
}
