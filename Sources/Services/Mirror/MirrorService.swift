import Bytes
package import ClusterBroker
package import KafkaMessages
import KafkaProtocol
import Scheduling
import Syscalls
import Telemetry

/// Copies partitions of another cluster, which their leaders here fetch (decision 9).
///
/// `strom mirror` sends its order to each broker in a tagged field of DescribeProducers. Threads exist only while the
/// command renews it.
package final class MirrorService: Service {
    /// The jobs, by the ids of their commands.
    private let jobs = Lock<[Uuid: MirrorJob]>([:])
    private let log: Log
    /// The responses of the other cluster that the copiers hold.
    private let memory: ServiceAccount

    /// How many commands can have this broker copy at a time.
    private static let mostMirrors = 16

    /// The service of every broker.
    package static var factory: ServiceFactory { ServiceFactory { MirrorService($0) } }

    private init(_ context: ServiceContext) {
        log = context.log
        memory = context.memory.openAccount("mirror")
    }

    /// Begins, changes or ends what `strom mirror` has this broker copy, and says how far that is.
    ///
    /// A lease of 0 ends it.
    package func answer(
        _ order: DescribeProducersRequest.Mirror, on broker: LocalBroker
    ) -> DescribeProducersResponse.Mirror {
        let now = broker.core.clock()
        let known = jobs.withLock { $0[order.id] }
        if let report = known?.renew(order, at: now) { return report }
        var report = MirrorJob.Report()
        report.id = order.id
        if order.leaseMs > 0 { report.errorCode = begin(order, on: broker, at: now).rawValue }
        return report
    }

    private func begin(_ order: MirrorJob.Order, on broker: LocalBroker, at now: Instant)
        -> ErrorCode
    {
        guard 1...64 ~= order.connections else { return .invalidRequest }
        let job = MirrorJob(order, at: now)
        let (hasRoom, former) = jobs.withLock { jobs -> (Bool, MirrorJob?) in
            guard jobs.count < Self.mostMirrors else { return (false, nil) }
            return (true, jobs.updateValue(job, forKey: order.id))
        }
        former?.end()
        guard hasRoom else { return .throttlingQuotaExceeded }
        let count = Int(order.connections)
        for number in 0..<count {
            do throws(Errno) {
                try ThreadGroup.startDetached(name: "strom-mirror-\(number)") { [self] in
                    MirrorCopier(job, share: number, of: count, on: broker, memory).run()
                    forget(job, order.id)
                }
            } catch {
                forget(job, order.id)
                return .unknownServerError
            }
        }
        log.info("copying topics of another cluster", ["from": order.source.brokers])
        return .none
    }

    private func forget(_ job: MirrorJob, _ id: Uuid) {
        job.end()
        jobs.withLock { if $0[id] === job { $0[id] = nil } }
    }

    /// Ends all jobs; their copiers end after their present fetch.
    package func stop() {
        for job in jobs.withLock({ Array($0.values) }) { job.end() }
    }
}
