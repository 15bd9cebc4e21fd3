import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Syscalls

/// One DescribeClients request on its way through all loops, each of which adds its ``TrafficSample``.
package final class ClientSurvey: Sendable {
    typealias Connection = DescribeClientsResponse.Connections
    typealias Partition = DescribeClientsResponse.Partitions

    let request: DescribeClientsRequest
    private let state: Lock<(response: DescribeClientsResponse, loops: Int)> =
        Lock((DescribeClientsResponse(), 0))
    private let finish: @Sendable (DescribeClientsResponse) -> Void

    init(
        _ request: DescribeClientsRequest,
        finish: @escaping @Sendable (DescribeClientsResponse) -> Void
    ) {
        self.request = request
        self.finish = finish
    }

    /// For how long each loop counts.
    package var sampleMs: Int64 { Int64(request.sampleMs) }

    /// Takes the part of one of so many loops; a partition may be in several parts.
    func add(_ part: DescribeClientsResponse, ofLoops count: Int) {
        let whole: DescribeClientsResponse? = state.withLock { state in
            state.response.connections += part.connections
            state.response.partitions += part.partitions
            if part.errorCode != 0 {
                state.response.errorCode = part.errorCode
                state.response.errorMessage = part.errorMessage
            }
            state.loops += 1
            return state.loops == count ? state.response : nil
        }
        if let whole { finish(whole) }
    }
}

extension LoopContext {
    /// Begins to count for a survey, unless too many others are counting.
    package func begin(_ survey: ClientSurvey) {
        guard samples.count < TrafficSample.maxAtOnce || survey.sampleMs == 0 else { return }
        samples.append(TrafficSample(for: survey))
    }

    /// Gives the survey what this loop, one of so many, has counted of its connections.
    package func end(
        _ survey: ClientSurvey, of connections: some Sequence<ConnectionInfo>, loops: Int
    ) {
        guard let index = samples.firstIndex(where: { $0.survey === survey }) else {
            var refusal: DescribeClientsResponse = DescribeClientsResponse(.throttlingQuotaExceeded)
            refusal.errorMessage =
                "\(TrafficSample.maxAtOnce) others are watching the clients of this broker."
            return survey.add(refusal, ofLoops: loops)
        }
        survey.add(samples.remove(at: index).result(for: connections, now: now), ofLoops: loops)
    }

    /// Counts records that a client has written or read, if somebody is watching.
    @inline(__always)
    func sample(
        _ traffic: @autoclosure () -> TrafficSample.Traffic, of client: ConnectionInfo,
        in topic: @autoclosure () -> TopicImage?, _ partition: Int32
    ) {
        guard !samples.isEmpty, let topic = topic() else { return }
        for sample in samples { sample.count(traffic(), of: client, in: topic, partition) }
    }
}
