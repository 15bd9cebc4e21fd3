import ClusterBroker
import ClusterController
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol
import Security

/// DeleteAcls (key 31): deletes the ACLs that filters match, and returns them (KIP-140).
///
/// - v1: patterns of names (KIP-290)
package enum DeleteAcls: Api {
    package static let key = ApiKey.deleteAcls
    package static let versions: ClosedRange<Int16> = 1...3

    package static func isForController(_ request: DeleteAclsRequest) -> Bool { true }

    typealias Entry = DeleteAclsResponse.FilterResults

    package static func begin(
        _ request: DeleteAclsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var response = DeleteAclsResponse()
        if let (code, message) = context.lacksAuthorizer {
            response.filterResults = request.filters.map { _ in refusal(code, message) }
            return .reply(context.reply(response))
        }
        let filters = request.filters.map { AclFilter($0) }
        do throws(ClusterError) {
            let decision = try context.broker.controller.deleteAcls(
                filters.compactMap(\.self), now: context.loop.wallTime)
            let access: Access? = Access(context)
            for acl in decision.value.flatMap(\.inOrder) {
                access?.noteChange("ACL deleted", "\(acl)")
            }
            var found = decision.value[...]
            response.filterResults = filters.map { filter in
                guard filter != nil else {
                    return refusal(ErrorCode.invalidRequest.rawValue, AclFilter.unreadable)
                }
                return Entry(
                    errorMessage: nil, matchingAcls: found.removeFirst().inOrder.map { .init($0) })
            }
            var late = response
            late.filterResults = response.filterResults.map { entry in
                entry.errorCode == 0
                    ? refusal(ErrorCode.requestTimedOut.rawValue, nil) : entry
            }
            return AwaitedImage.outcome(
                response, at: decision.offset, late: late, in: context)
        } catch {
            response.filterResults = filters.map { _ in
                refusal(error.code.rawValue, error.message)
            }
            return .reply(context.reply(response))
        }
    }

    static func refusal(_ code: Int16, _ message: String?) -> Entry {
        Entry(errorCode: code, errorMessage: message)
    }
}

extension DeleteAcls.Entry.MatchingAcls {
    fileprivate init(_ acl: Acl) {
        self.init()
        errorMessage = nil
        resourceType = acl.pattern.type.rawValue
        resourceName = acl.pattern.name
        patternType = acl.pattern.kind.rawValue
        principal = acl.principal
        host = acl.host
        operation = acl.operation.rawValue
        permissionType = acl.permission.rawValue
    }
}
