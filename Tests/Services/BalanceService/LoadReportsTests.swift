import Balancing
import ClusterMetadata
import KafkaMessages
import Testing

@testable import BalanceService

struct LoadReportsTests {
    /// Reports 5,000 bytes written to partition 0 in a second, and returns the traffic in the response.
    private func traffic(
        from broker: Int32, remembered: Int64? = nil, in cluster: inout BalancerWorld
    ) -> Int64 {
        var replica = ReportLoadRequest.Replicas()
        replica.topicId = BalancerWorld.topic
        replica.sizeBytes = 5000
        replica.writtenBytes = 5000
        replica.elapsedMs = 1000
        replica.traffic = remembered ?? 0
        replica.measuredMs = remembered == nil ? 0 : 1000
        var request = ReportLoadRequest()
        request.brokerId = broker
        request.replicas = [replica]
        let image = cluster.image
        return cluster.reports.note(request, in: image, windowMs: 60_000, at: BalancerWorld.at(0))
            .loads[0].traffic
    }

    @Test func `only the leader's measurements count`() throws {
        var cluster = try BalancerWorld()
        #expect(traffic(from: 2, in: &cluster) == 0)
        #expect(traffic(from: 1, in: &cluster) == 5000)
    }

    @Test func `a new controller continues the average that a broker remembers`() throws {
        var cluster = try BalancerWorld()
        #expect(traffic(from: 1, remembered: 1000, in: &cluster) == 3000)
    }
}
