import Bytes
import KafkaClient
import KafkaMessages
import KafkaProtocol
import RecordText
import Testing

@testable import Commands

struct HeldRecordsTests {
    /// Offsets 10 to 19, of which four have records.
    private var held = HeldRecords(
        topicID: .zero, partition: 0, offsets: 10..<20, readEnd: 20,
        records: [11, 12, 15, 16].map { (offset: Int64) in
            let place = RecordPosition(
                offset: Offset(rawValue: offset), timestamp: 0, hasAppendTime: false,
                leaderEpoch: .none)
            return PrintedRecord(
                topic: "t", partition: 0, place: place, key: nil, value: nil, headers: [])
        })

    private mutating func settle(printed: Int, rest: HeldRecords.AcknowledgeType) -> String {
        held.printedCount = printed
        let names = ["gap", "accept", "release", "reject", "renew"]
        return held.settle(rest: rest).map {
            "\(names[Int($0.acknowledgeTypes[0])]) \($0.firstOffset)-\($0.lastOffset)"
        }.joined(separator: ", ")
    }

    @Test mutating func `only printed records are accepted`() {
        let told = settle(printed: 1, rest: .release)
        #expect(told == "gap 10-10, accept 11-11, release 12-19")
    }

    @Test mutating func `after a renewal only the rest is acknowledged`() {
        let first = settle(printed: 2, rest: .renew)
        let second = settle(printed: 2, rest: .release)
        #expect(first == "gap 10-10, accept 11-12, gap 13-14, renew 15-19")
        #expect(second == "accept 15-16, gap 17-19")
    }

    @Test mutating func `offsets that could not be read are released`() {
        held.readEnd = 10
        let told = settle(printed: 4, rest: .release)
        #expect(told.hasSuffix("accept 15-16, release 17-19"))
    }
}
