import KafkaMessages
import KafkaProtocol

/// ControlFaults (key 10077, Strom's own): adds, lists and clears the faults of the broker that is asked.
///
/// Only a node that runs with `--testing` answers and advertises it. That is how commands and other nodes know the mode.
enum ControlFaults: ClusterApi {
    static let key: ApiKey = .controlFaults
    static let versions: ClosedRange<Int16> = 0...0

    static func begin(
        _ request: ControlFaultsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let faults: FaultTable = context.loop.faults
        var response: ControlFaultsResponse = ControlFaultsResponse()
        do throws(Fault.Problem) {
            switch FaultAction(rawValue: request.action) {
            case .list: (response.faults, response.lastId) = faults.list()
            case .check: _ = try Fault(request)
            case .reserve:
                _ = try Fault(request)
                response.lastId = faults.reserveID(atLeast: request.id)
            case .add: faults.add(try Fault(request), as: request.id)
            case .clear: response.faults = faults.clear(request.id < 0 ? nil : request.id)
            case nil: throw Fault.Problem("the action \(request.action) is unknown")
            }
        } catch {
            response = ControlFaultsResponse(.invalidRequest)
            response.errorMessage = error.sentence
        }
        return .reply(context.reply(response))
    }
}

extension ControlFaultsResponse: CodedResponse {}
