import KafkaProtocol
import Testing

@Suite struct ApiKeyTests {
    @Test func `every API of the schema has its name here`() throws {
        let apis = try Schema.apis()
        #expect(apis.count > 80)
        for (number, name) in apis {
            #expect(ApiKey(rawValue: Int16(number)).name == name)
        }
    }

    @Test func `the keys of all APIs have indexes of their own, and other numbers have none`()
        throws
    {
        for (number, _) in try Schema.apis() {
            let key = ApiKey(rawValue: Int16(number))
            #expect((0..<ApiKey.indexCount).contains(key.index))
            #expect(ApiKey(index: key.index) == key)
        }
        for number in [.min, -1, 128, 9_999, 11_000, .max] as [Int16] {
            #expect(ApiKey(rawValue: number).index == -1)
        }
    }

    @Test func `a constant bears the name of its number`() {
        #expect(ApiKey.produce.name == "Produce")
        #expect(ApiKey.describeTopicPartitions.name == "DescribeTopicPartitions")
        #expect(ApiKey.deleteShareGroupOffsets.name == "DeleteShareGroupOffsets")
    }

    @Test(arguments: [-1, 95, Int16.max])
    func `a number without a name is shown as a number`(number: Int16) {
        #expect(ApiKey(rawValue: number).name == nil)
        #expect(ApiKey(rawValue: number).description == "\(number)")
    }
}
