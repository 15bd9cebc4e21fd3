import Bytes
package import ClusterBroker
package import ClusterMetadata
package import ClusterReplication
package import Configuration
package import KafkaMessages
import KafkaProtocol
import Scheduling
import Syscalls
package import Telemetry

/// Copies partitions from another cluster; each is fetched by its leader in this one (decision 9).
///
/// `strom mirror` sends each broker its assignment in a tagged field of DescribeProducers. The threads exist only while
/// the command keeps renewing it.
package final class MirrorService: Service {
    /// The jobs, by the ids of their commands.
    private let jobs = Lock<[Uuid: MirrorJob]>([:])
    private let log: Log
    /// The responses of the other cluster that the copiers hold.
    private let memory: ServiceAccount
    private let alerts: NodeAlerts
    /// Nil until this broker has a replica of a copy.
    private let lags: Lock<CopyLags?> = Lock(nil)

    /// How many commands can have this broker copy at a time.
    private static let maxMirrors = 16

    /// The service of every broker.
    package static var factory: ServiceFactory {
        ServiceFactory(metrics: [CopyLags.lagSeconds, CopyLags.lagOffsets]) { MirrorService($0) }
    }

    private init(_ context: ServiceContext) {
        log = context.log
        alerts = context.alerts
        memory = context.memory.openAccount("mirror")
    }

    /// Begins, changes or ends what `strom mirror` has this broker copy, and says how far that is.
    ///
    /// A lease of 0 ends it.
    package func answer(
        _ assignment: DescribeProducersRequest.Mirror, on broker: LocalBroker
    ) -> DescribeProducersResponse.Mirror {
        let now = broker.core.clock()
        let known = jobs.withLock { $0[assignment.id] }
        if let report = known?.renew(assignment, at: now) { return report }
        var report = MirrorJob.Report()
        report.id = assignment.id
        if assignment.leaseMs > 0 {
            report.errorCode = begin(assignment, on: broker, at: now).rawValue
        }
        return report
    }

    private func begin(_ assignment: MirrorJob.Assignment, on broker: LocalBroker, at now: Instant)
        -> ErrorCode
    {
        guard 1...64 ~= assignment.connections else { return .invalidRequest }
        let job = MirrorJob(assignment, at: now)
        let (hasRoom, former) = jobs.withLock { jobs -> (Bool, MirrorJob?) in
            guard jobs.count < Self.maxMirrors else { return (false, nil) }
            return (true, jobs.updateValue(job, forKey: assignment.id))
        }
        former?.end()
        guard hasRoom else { return .throttlingQuotaExceeded }
        let count = Int(assignment.connections)
        for number in 0..<count {
            do throws(Errno) {
                try ThreadGroup.startDetached(name: "strom-mirror-\(number)") { [self] in
                    MirrorCopier(job, share: number, of: count, on: broker, memory).run()
                    forget(job, assignment.id)
                }
            } catch {
                forget(job, assignment.id)
                return .unknownServerError
            }
        }
        log.info("copying topics of another cluster", ["from": assignment.source.brokers])
        return .none
    }

    private func forget(_ job: MirrorJob, _ id: Uuid) {
        job.end()
        jobs.withLock { if $0[id] === job { $0[id] = nil } }
    }

    /// Brings the lags up to date, and returns them; nil on a broker that has had no copy.
    private func measureLags(on broker: BrokerCore, at now: Instant) -> CopyLags? {
        guard lags.withLock({ $0 != nil }) else { return nil }
        var feeds: [PartitionKey: CopyLags.Feed] = [:]
        for job in jobs.withLock({ Array($0.values) }) {
            feeds.merge(job.feeds(at: now)) { $0.failure == nil ? $0 : $1 }
        }
        let image: MetadataImage = broker.image
        return lags.withLock { [feeds] lags in
            lags?.update(image, on: broker.nodeID, feeds: feeds, at: now)
            return lags
        }
    }

    /// An alert for each command that has reported a gap; only the command can compare the two clusters.
    private func gaps(at now: Instant) -> [NodeAlert] {
        jobs.withLock { Array($0.values) }.compactMap { job in
            guard let assignment = job.assignment(at: now), !assignment.gap.isEmpty else {
                return nil
            }
            return NodeAlert(
                .unsafeCopy, subject: assignment.source.brokers,
                problem: "the mirror of \(assignment.source.brokers) has a gap: \(assignment.gap)",
                advice: "Close it, or give `strom mirror` the option --accept-gaps.")
        }
    }

    // MARK: Service

    package func follow(
        _ replica: Replica, _ partition: PartitionImage, _ configuration: TopicConfiguration,
        in image: MetadataImage
    ) {
        if configuration.definition.isMirror { lags.withLock { $0 = $0 ?? CopyLags() } }
    }

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask(everyMs: 2000) { [self] round in
                guard let lags = measureLags(on: broker, at: round.now) else { return }
                let found: [NodeAlert] = lags.alerts(at: round.now, broker.wallTime)
                for kind in [NodeAlert.Kind.staleCopy, .differingCopy] {
                    alerts.set(found.filter { $0.kind == kind }, of: kind, log: log)
                }
                alerts.set(gaps(at: round.now), of: .unsafeCopy, log: log)
            }
        ]
    }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {
        (measureLags(on: broker, at: broker.clock()) ?? CopyLags()).write(
            to: &page, at: broker.wallTime)
    }

    /// Ends all jobs; their copiers end after their present fetch.
    package func stop() {
        for job in jobs.withLock({ Array($0.values) }) { job.end() }
    }
}
