import ClusterBroker
import ClusterController
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol
import Security

/// CreateAcls (key 30): allows or denies operations on resources (KIP-140).
///
/// - v1: patterns of names (KIP-290)
package enum CreateAcls: Api {
    package static let key = ApiKey.createAcls
    package static let versions: ClosedRange<Int16> = 1...3

    package static func isForController(_ request: CreateAclsRequest) -> Bool { true }

    typealias Entry = CreateAclsResponse.Results

    package static func begin(
        _ request: CreateAclsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var response = CreateAclsResponse()
        if let (code, message) = context.lacksAuthorizer {
            response.results = request.creations.map { _ in entry(code, message) }
            return .reply(context.reply(response))
        }
        let acls = request.creations.map { Acl($0) }
        do throws(ClusterError) {
            let decision = try context.broker.controller.createAcls(
                acls.compactMap(\.self), now: context.loop.wallTime)
            let access: Access? = Access(context)
            for (acl, error) in zip(acls.compactMap(\.self), decision.value) where error == nil {
                access?.noteChange("ACL added", "\(acl)")
            }
            var errors = decision.value[...]
            response.results = acls.map { $0 == nil ? unreadable : entry(errors.removeFirst()) }
            var late = response
            for index in late.results.indices where late.results[index].errorCode == 0 {
                late.results[index].errorCode = ErrorCode.requestTimedOut.rawValue
            }
            return AwaitedImage.outcome(
                response, at: decision.offset, late: late, in: context)
        } catch {
            response.results = acls.map { _ in entry(error) }
            return .reply(context.reply(response))
        }
    }

    /// A type, an operation or a permission that this build does not know, or that only filters have.
    private static var unreadable: Entry {
        entry(
            .invalidRequest(
                "The resource type, pattern type, operation or permission type is invalid."))
    }

    private static func entry(_ error: ClusterError?) -> Entry {
        entry((error?.code ?? .none).rawValue, error?.message)
    }

    static func entry(_ code: Int16, _ message: String?) -> Entry {
        Entry(errorCode: code, errorMessage: message)
    }
}
