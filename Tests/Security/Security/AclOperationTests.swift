import Testing

@testable import Security

@Suite struct AclOperationTests {
    @Test func `names are read in each spelling of Kafka's tools`() {
        for operation in AclOperation.allCases {
            #expect(AclOperation("\(operation)") == operation)
            #expect(AclOperation("\(operation)".lowercased()) == operation)
        }
        #expect(AclOperation("DescribeConfigs") == .describeConfigs)
        #expect(AclOperation("any") == nil)
        for type in ResourceType.allCases {
            #expect(ResourceType("\(type)") == type)
        }
        #expect(ResourceType("transactional-id") == .transactionalID)
    }
}
