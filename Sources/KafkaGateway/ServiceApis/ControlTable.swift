import ClusterBroker
import ClusterController
import ClusterMetadata
import Deriving
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import Security
import ServiceMessages
import Syscalls

/// ControlTable (key 10075, Strom's own): rescales a topic, or resumes a merged table; brokers report on both with it.
enum ControlTable: Api {
    static let key: ApiKey = .controlTable
    static let versions: ClosedRange<Int16> = 0...0

    static func begin(
        _ request: ControlTableRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let broker: LocalBroker = context.loop.broker
        guard let service = broker.service(DerivingService.self) else {
            return .reply(context.reply(ControlTableResponse(.brokerNotAvailable)))
        }
        // The response has no field for a pause, so a client beyond its quota is only refused.
        let quota: ClientQuota? = context.quota(.controllerMutationRate)
        let ledger: QuotaLedger = context.loop.quotas
        let now: Instant = context.loop.now
        let allowance: MutationAllowance =
            quota.map { ledger.allowance($0, isStrict: true, now: now) } ?? .unbounded
        guard let decision = service.answer(request, within: allowance, on: broker.core) else {
            // A controller of Apache Kafka does not know the request.
            guard broker.core.image.usesOwnRecords else {
                var refusal: ControlTableResponse = ControlTableResponse(.unsupportedVersion)
                refusal.errorMessage = "It needs `strom cluster upgrade`."
                return .reply(context.reply(refusal))
            }
            return request.action == TableAction.report.rawValue
                ? .reply(context.reply(ControlTableResponse(.notController))) : .forward
        }
        if let quota { _ = ledger.charge(decision.allowance, to: quota, now: now) }
        var response: ControlTableResponse = ControlTableResponse()
        do throws(ClusterError) { response = try decision.value.get() } catch {
            (response.errorCode, response.errorMessage) = (error.code.rawValue, error.message)
        }
        guard request.action != TableAction.report.rawValue, response.errorCode == 0 else {
            return .reply(context.reply(response))
        }
        return AwaitedImage.outcome(
            response, at: decision.offset, late: ControlTableResponse(.requestTimedOut), in: context
        )
    }

    static func authorize(_ request: inout ControlTableRequest, _ access: Access) -> Refusal<
        ControlTableResponse
    >? {
        guard request.action != TableAction.report.rawValue else {
            return Refusal(access.allows(.clusterAction) ? nil : .clusterAuthorizationFailed)
        }
        let permission: RequiredPermission =
            request.action == TableAction.describe.rawValue ? .describe(.topic) : .alter(.topic)
        return Refusal(access.allows(permission, request.topic) ? nil : .topicAuthorizationFailed)
    }
}

extension ControlTableResponse: CodedResponse {}
