import Bytes
package import ClusterMetadata
package import KafkaMessages
import KafkaProtocol
package import Syscalls

/// Counts the traps that brokers report, and forgets those of a topic whose jobs are resumed.
///
/// A topic keeps at most two traps for each job and version: one that may be repeated, or the two that pause the job.
/// Each version has its own, so the old brokers of a rolling upgrade stay paused while the new ones run the job.
extension Controller {
    /// Decides on a ControlJobs request; a report that is sent again changes nothing.
    package func controlJobs(_ request: ControlJobsRequest, now: Timestamp) throws(ClusterError)
        -> ControlJobsResponse
    {
        let decision: Decision<ControlJobsResponse> = try decide(now: now) { draft in
            guard draft.image.countsTraps else {
                return ControlJobsResponse(errorCode: ErrorCode.unsupportedVersion.rawValue)
            }
            var trial: Draft = draft
            for trap in request.traps {
                trial.count(
                    JobTrap(
                        topicID: trap.topicId, job: trap.job, version: trap.version,
                        node: trap.nodeId, time: Timestamp(rawValue: trap.timeMs)))
            }
            let resumed: [String] = request.resumedTopic.map { trial.resumeJobs(of: $0) } ?? []
            if !request.validateOnly { draft = trial }
            return ControlJobsResponse(resumedJobs: resumed)
        }
        var response: ControlJobsResponse = decision.value
        response.metadataOffset = decision.offset.rawValue
        return response
    }
}

extension Draft {
    fileprivate mutating func count(_ trap: JobTrap) {
        let known: [JobTrap] = image.jobTraps[trap.topicID] ?? []
        guard image.nameForJobs(of: trap.topicID) != nil, !known.contains(trap),
            !known.repeated.contains(where: trap.isOfSameJob)
        else { return }
        let kept: [JobTrap] = known.filter { !$0.isOfSameJob(as: trap) || $0.isRepeated(by: trap) }
        add(.jobTraps(JobTrapsRecord(kept + [trap], of: trap.topicID)))
    }

    /// Returns the jobs that were paused.
    fileprivate mutating func resumeJobs(of name: String) -> [String] {
        let pausing: [JobTrap] = image.jobTraps.filter { image.nameForJobs(of: $0.key) == name }
            .flatMap(\.value.repeated)
        for topic in Set(pausing.map(\.topicID)).sorted() {
            add(.jobTraps(JobTrapsRecord([], of: topic)))
        }
        return pausing.jobs
    }
}
