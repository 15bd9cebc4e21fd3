import ClusterBroker
import ClusterController
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol
import Security

/// ControlJobs (key 10079, Strom's own): a broker reports traps in the jobs of tables, or a client resumes a topic's jobs.
///
/// Below ``JobTrap/clusterLevel`` each broker pauses jobs for itself, so it also answers for itself.
package enum ControlJobs: Api {
    package static let key: ApiKey = .controlJobs
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: ControlJobsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let broker: BrokerCore = context.broker.core
        if let topic = request.resumedTopic, !context.image.countsTraps {
            let jobs: [String] = broker.jobs.resumeHere(
                topic, in: context.image, validateOnly: request.validateOnly)
            return .reply(context.reply(ControlJobsResponse(resumedJobs: jobs)))
        }
        do throws(ClusterError) {
            let response: ControlJobsResponse = try broker.controller.controlJobs(
                request, now: broker.wallTime)
            return AwaitedImage.outcome(
                response, at: Offset(rawValue: response.metadataOffset),
                late: ControlJobsResponse(.requestTimedOut), in: context)
        } catch {
            // A broker that reports finds the controller itself.
            return error == .notController && request.resumedTopic != nil
                ? .forward : .reply(context.reply(ControlJobsResponse(error.code)))
        }
    }

    package static func authorize(_ request: inout ControlJobsRequest, _ access: Access) -> Refusal<
        ControlJobsResponse
    >? {
        guard let topic = request.resumedTopic, request.traps.isEmpty else {
            return Refusal(access.allows(.clusterAction) ? nil : .clusterAuthorizationFailed)
        }
        return Refusal(access.allows(.alter(.topic), topic) ? nil : .topicAuthorizationFailed)
    }
}

extension ControlJobsResponse: CodedResponse {}
