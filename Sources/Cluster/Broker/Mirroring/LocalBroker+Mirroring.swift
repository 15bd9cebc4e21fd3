import Bytes
import ClusterAlerts
package import KafkaMessages
import KafkaProtocol
import Syscalls
import Telemetry

/// Copies of another cluster's partitions, which their leaders fetch (decision 9).
extension LocalBroker {
    /// How many commands can have this broker copy at a time.
    private static let mostMirrors = 16

    /// Begins, changes or ends what `strom mirror` has this broker copy, and says how far that is.
    ///
    /// A lease of 0 ends it.
    package func mirror(
        _ order: DescribeProducersRequest.Mirror
    ) -> DescribeProducersResponse.Mirror {
        let now = clock()
        let known = mirrors.withLock { $0[order.id] }
        if let report = known?.renew(order, at: now) { return report }
        var report = MirrorJob.Report()
        report.id = order.id
        if order.leaseMs > 0 { report.errorCode = begin(order, at: now).rawValue }
        return report
    }

    private func begin(_ order: MirrorJob.Order, at now: Instant) -> ErrorCode {
        guard 1...64 ~= order.connections else { return .invalidRequest }
        let job = MirrorJob(order, at: now)
        let (hasRoom, former) = mirrors.withLock { jobs -> (Bool, MirrorJob?) in
            guard jobs.count < Self.mostMirrors else { return (false, nil) }
            return (true, jobs.updateValue(job, forKey: order.id))
        }
        former?.end()
        guard hasRoom else { return .throttlingQuotaExceeded }
        let count = Int(order.connections)
        for number in 0..<count {
            // Nobody waits for the thread: the other cluster may keep it longer than a stop may take.
            let thread = try? Thread.start(name: "strom-mirror-\(number)") { [self] in
                MirrorCopier(job, share: number, of: count, on: self).run()
                forget(job, order.id)
            }
            thread?.detach()
            guard thread == nil else { continue }
            forget(job, order.id)
            return .unknownServerError
        }
        brokerLog.log.info("copying topics of another cluster", ["from": order.source.brokers])
        return .none
    }

    private func forget(_ job: MirrorJob, _ id: Uuid) {
        job.end()
        mirrors.withLock { if $0[id] === job { $0[id] = nil } }
    }

    /// Has all copiers end after their present fetch.
    func endMirrors() {
        for job in mirrors.withLock({ Array($0.values) }) { job.end() }
    }
}
