import ClusterBroker
import KafkaMessages
import Syscalls
import Testing

@testable import LakeService
@testable import ClusterFixtures

@Suite struct AwaitedBrokersTests {
    @Test func `a request ends once, with its answer or when its broker is gone`() throws {
        let broker = try BrokerWorld().broker
        let awaited = AwaitedBrokers()
        let heard = Lock<[String?]>([])
        let replies = [broker.nodeID, 99].map { node in
            awaited.expect(node, in: broker.image) { response in
                heard.withLock { $0.append(response.errorMessage) }
            }
        }
        awaited.review(against: broker.image)
        for reply in replies { reply(AskLakeResponse()) }
        #expect(heard.withLock { $0 } == ["broker 99 is gone", nil])
    }
}
