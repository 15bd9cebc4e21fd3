import Bytes
import ClusterMetadata
import Testing

@testable import ClusterReplication

@Suite struct PartitionTableTests {
    @Test func `it equals a dictionary after any four changes`() {
        let keys = [(2, 0), (2, 9), (1, 3), (3, 0)].map { (topic: UInt64, partition: Int32) in
            PartitionKey(topic: Uuid(high: 0, low: topic), partition: partition)
        }
        for changes in 0..<1 << 12 {
            var table = PartitionTable<Int>()
            var model: [PartitionKey: Int] = [:]
            for step in 0..<4 {
                let bits = changes >> (3 * step)
                table[keys[bits & 3]] = bits & 4 == 0 ? step : nil
                model[keys[bits & 3]] = bits & 4 == 0 ? step : nil
            }
            #expect(keys.map { table[$0] } == keys.map { model[$0] })
            #expect(table.entries.count == model.count)
            #expect(table.values(of: keys[0].topic) == keys[..<2].compactMap { model[$0] })
        }
    }
}
