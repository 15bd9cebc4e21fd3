import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct DeleteAclsTests {
    @Test(arguments: DeleteAcls.versions)
    func `without an authorizer there is no ACL to delete`(version: Int16) throws {
        let response = try ApiWorld().ask(DeleteAcls.self, version: version) {
            $0.filters = [.init(), .init()]
        }
        let code = ErrorCode.securityDisabled.rawValue
        #expect(response.filterResults.map(\.errorCode) == [code, code])
        #expect(response.filterResults.allSatisfy { $0.matchingAcls.isEmpty })
    }

    @Test(arguments: DeleteAcls.versions)
    func `each filter is answered with the ACLs that it matched`(version: Int16) throws {
        let world = try ApiWorld.withAuthorizer()
        _ = try world.ask(CreateAcls.self) { $0.creations = [.sample] }
        let response = try world.ask(DeleteAcls.self, version: version) { request in
            var filter = DeleteAclsRequest.Filters()
            filter.resourceTypeFilter = 1
            filter.patternTypeFilter = 1
            filter.resourceNameFilter = nil
            filter.principalFilter = nil
            filter.hostFilter = nil
            filter.operation = 4
            filter.permissionType = 1
            request.filters = [filter, filter, DeleteAclsRequest.Filters()]
            request.filters[1].operation = 3
        }
        let codes = response.filterResults.map(\.errorCode)
        #expect(codes == [0, 0, ErrorCode.invalidRequest.rawValue])
        #expect(response.filterResults.map(\.matchingAcls.count) == [0, 1, 0])
        #expect(response.filterResults[1].matchingAcls.first?.principal == "User:a")
        #expect(world.context.image.acls.count == 0)
    }
}
