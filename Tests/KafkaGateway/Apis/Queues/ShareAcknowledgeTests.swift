import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct ShareAcknowledgeTests {
    @Test(arguments: ShareAcknowledge.versions)
    func `the answer waits for the disk, and only a released record comes again`(version: Int16)
        throws
    {
        let queue = try TestQueue()
        _ = try queue.answer(to: queue.fetch(by: "a"))
        let held = try queue.acknowledge(0, 2, as: [1, 2, 3], by: "a", version: version)
        #expect(held.answer == nil)
        #expect(try queue.answer(to: held)?.responses[0].partitions[0].errorCode == 0)
        #expect(try queue.acquired(by: queue.fetch(by: "a")) == [[1, 1, 2]])
    }

    @Test(
        arguments: [
            (0, 2, []), (0, 2, [1, 1]), (2, 0, [1]), (0, 2, [5]), (0, 2, [4]), (0, 3, [1]),
            (0, .max, [1]), (.min, 2, [1]),
        ] as [(Int64, Int64, [Int8])])
    func `impossible offsets and types are refused`(first: Int64, last: Int64, types: [Int8]) throws
    {
        let queue = try TestQueue()
        _ = try queue.answer(to: queue.fetch(by: "a"))
        let response = try queue.acknowledge(first, last, as: types, by: "a").answer
        #expect(response?.responses[0].partitions[0].errorCode == ErrorCode.invalidRequest.rawValue)
    }
}
