import Bytes
import KafkaMessages
import KafkaProtocol
import LogEngine
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct ReplyHeaderTests {
    /// The first four bytes of an answer to a Fetch that found so many bytes of records.
    private func size(records byteCount: Int) -> [UInt8] {
        var partition = FetchResponse.Responses.Partitions()
        partition.records = .spliced(byteCount: byteCount)
        var topic = FetchResponse.Responses()
        topic.partitions = [partition]
        var response = FetchResponse()
        response.responses = [topic]
        let slice = FileSlice(file: TestFile(isKernels: false), offset: 0, count: byteCount)
        let header = ReplyHeader(apiKey: .fetch, apiVersion: 4, correlationID: 1)
        let reply = header.reply(response, slices: [slice])
        return Array(copy(reply.bytes).prefix(4))
    }

    private func copy(_ buffer: borrowing ByteBuffer) -> [UInt8] {
        unsafe buffer.bytes.withUnsafeBytes { unsafe Array($0) }
    }

    @Test func `an answer that is larger than its size can say has none`() {
        #expect(size(records: 0x7FFF_0000)[..<2] == [0x7F, 0xFF])
        #expect(size(records: Int(Int32.max)) == [0xFF, 0xFF, 0xFF, 0xFF])
    }
}
