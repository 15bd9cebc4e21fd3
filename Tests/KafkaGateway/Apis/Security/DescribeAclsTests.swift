import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct DescribeAclsTests {
    @Test(arguments: DescribeAcls.versions)
    func `without an authorizer there are no ACLs`(version: Int16) throws {
        let response = try ApiWorld().ask(DescribeAcls.self, version: version)
        #expect(response.errorCode == ErrorCode.securityDisabled.rawValue)
        #expect(response.errorMessage == "No Authorizer is configured on the broker.")
        #expect(response.resources.isEmpty)
    }

    @Test(arguments: DescribeAcls.versions)
    func `ACLs are listed by resource`(version: Int16) throws {
        let world = try ApiWorld.withAuthorizer()
        _ = try world.ask(CreateAcls.self) { request in
            request.creations = Array(repeating: .sample, count: 3)
            request.creations[1].operation = 4
            request.creations[2].resourceName = "a"
        }
        let response = try world.ask(DescribeAcls.self, version: version) { request in
            request.resourceTypeFilter = 2
            request.patternTypeFilter = 1
            request.resourceNameFilter = nil
            request.principalFilter = nil
            request.hostFilter = nil
            request.operation = 1
            request.permissionType = 1
        }
        #expect(response.errorCode == 0)
        #expect(response.resources.map(\.resourceName) == ["a", "t"])
        #expect(response.resources.map(\.acls.count) == [1, 2])
    }

    @Test func `a filter with an unknown number is refused`() throws {
        let response = try ApiWorld.withAuthorizer().ask(DescribeAcls.self)
        #expect(response.errorCode == ErrorCode.invalidRequest.rawValue)
    }
}
