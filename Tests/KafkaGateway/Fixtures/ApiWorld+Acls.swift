import Configuration
import KafkaMessages
import Security

@testable import KafkaGateway

extension ApiWorld {
    /// A world in which the client of all tests is a super user.
    static func withAuthorizer() throws -> ApiWorld {
        try ApiWorld { $0.authorization = .ofTests }
    }
}

extension AuthorizationConfiguration {
    /// The client of all tests, which has not logged in, is a super user.
    static var ofTests: Self {
        var authorization = Self()
        authorization.superUsers = ["User:ANONYMOUS"]
        return authorization
    }
}

extension CreateAclsRequest.Creations {
    /// `User:a` may read the topic `t`.
    static var sample: Self {
        var creation = Self()
        creation.resourceType = ResourceType.topic.rawValue
        creation.resourceName = "t"
        creation.principal = "User:a"
        creation.host = "*"
        creation.operation = AclOperation.read.rawValue
        creation.permissionType = Acl.Permission.allow.rawValue
        return creation
    }
}
