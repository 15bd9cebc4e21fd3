import Testing

@testable import KafkaProtocol

struct KeyPartitionerTests {
    /// What Kafka's own tests of `Utils.murmur2` have.
    @Test(
        arguments: [
            ("21", -973_932_308), ("foobar", -790_332_482),
            ("a-little-bit-long-string", -985_981_536),
            ("a-little-bit-longer-string", -1_486_304_829),
            ("lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8", -58_897_971), ("abc", 479_470_107),
        ] as [(String, Int32)])
    func `a key has the hash that Java's producer gives it`(key: String, hash: Int32) {
        let bytes = Array(key.utf8)
        let found = unsafe KeyPartitioner.murmur2(of: bytes.span.bytes)
        #expect(Int32(bitPattern: found) == hash)
    }

    /// The CRC-32 of `foobar` is 0x9ef61f95, and its FNV-1a is 0xbf9cf968, which Sarama takes as a negative number.
    @Test(arguments: [(KeyPartitioner.murmur2, 166), (.crc32, 69), (.fnv1a, 576)])
    func `each client's hash gives its partition`(partitioner: KeyPartitioner, partition: Int) {
        #expect(Int(partitioner.partition(of: Array("foobar".utf8), count: 1000)) == partition)
    }
}
