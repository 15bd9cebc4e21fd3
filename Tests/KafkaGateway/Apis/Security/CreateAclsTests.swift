import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct CreateAclsTests {
    @Test(arguments: CreateAcls.versions)
    func `without an authorizer no ACL is created`(version: Int16) throws {
        let response = try ApiWorld().ask(CreateAcls.self, version: version) {
            $0.creations = [.init(), .init()]
        }
        let code = ErrorCode.securityDisabled.rawValue
        #expect(response.results.map(\.errorCode) == [code, code])
    }

    @Test(arguments: CreateAcls.versions)
    func `what a filter may say is refused in an ACL, and the good ones are created`(
        version: Int16
    ) throws {
        let world = try ApiWorld.withAuthorizer()
        let response = try world.ask(CreateAcls.self, version: version) { request in
            let good = CreateAclsRequest.Creations.sample
            request.creations = Array(repeating: good, count: 6)
            request.creations[1].operation = 1
            request.creations[2].resourceType = 1
            request.creations[3].resourcePatternType = 2
            request.creations[4].permissionType = 0
        }
        let invalid = ErrorCode.invalidRequest.rawValue
        #expect(
            response.results.map(\.errorCode) == [0, invalid, invalid, invalid, invalid, 0])
        #expect(world.context.image.acls.count == 1)
    }
}
