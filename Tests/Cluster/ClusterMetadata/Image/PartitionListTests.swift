import KafkaProtocol
import Testing

@testable import ClusterMetadata

@Suite struct PartitionListTests {
    @Test(arguments: [1, 63, 64, 65, 200])
    func `a change leaves the other partitions and the copies as they are`(count: Int32) {
        var list: PartitionList = []
        for leader in 0..<count {
            list.append(
                PartitionImage(
                    replicas: [], isr: [], leader: leader, leaderEpoch: .none, partitionEpoch: 0,
                    directories: []))
        }
        let copy = list
        list[Int(count) - 1].leader = -1
        #expect(copy.map(\.leader) == Array(0..<count))
        #expect(list.map(\.leader) == Array(0..<count - 1) + [-1])
        #expect(list != copy)
        list.append(list[0])
        #expect(list.changed(since: copy) == [Int(count) - 1, Int(count)])
        #expect(list.changed(since: nil) == Array(list.indices))
    }
}
