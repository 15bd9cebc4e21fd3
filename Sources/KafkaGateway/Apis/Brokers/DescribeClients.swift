import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol
import Security

/// DescribeClients (key 10076, Strom's own): the connections of the broker that is asked, and its busy partitions.
///
/// The broker counts for `SampleMs`, and then answers. With `Topic`, only the records of that topic or of its `Partition`
/// count, and only their clients are listed. With `Group`, the list has that group's members and the throttled clients.
package enum DescribeClients: Api {
    package static let key: ApiKey = .describeClients
    package static let versions: ClosedRange<Int16> = 0...0

    private static let sampleRangeMs: ClosedRange<Int32> = 0...10_000
    /// How much longer than the sample the loops may take.
    private static let graceMs: Int64 = 3000

    /// Everybody who describes a group asks for its throttled members, so that refusal is not logged.
    package static func authorize(
        _ request: inout DescribeClientsRequest, _ access: Access
    ) -> Refusal<DescribeClientsResponse>? {
        access.allows(.describe(.cluster), isAudited: request.group == nil)
            ? nil : Refusal(.clusterAuthorizationFailed)
    }

    package static func begin(
        _ request: DescribeClientsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard sampleRangeMs.contains(request.sampleMs) else {
            var refusal: DescribeClientsResponse = DescribeClientsResponse(.invalidRequest)
            refusal.errorMessage = "A sample lasts from 0 to \(sampleRangeMs.upperBound) ms."
            return .reply(context.reply(refusal))
        }
        guard request.group == nil || !context.image.quotas.isEmpty else {
            return .reply(context.reply(DescribeClientsResponse()))
        }
        let header: ReplyHeader = context.replyHeader
        return AwaitedAnswer<DescribeClientsResponse>.outcome(
            in: context, within: Int64(request.sampleMs) + graceMs
        ) { answer in
            let survey: ClientSurvey = ClientSurvey(request) { answer.give($0) }
            guard let tell = context.loop.tellAllLoops else {
                context.loop.begin(survey)
                return context.loop.end(survey, of: [context.connection], loops: 1)
            }
            tell(survey)
        } reply: { response in
            header.reply(response ?? DescribeClientsResponse(.requestTimedOut))
        }
    }
}
