import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// ControlFaults (key 10077, Strom's own): manages the faults of the broker that is asked, and its other aids for tests.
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
            case .count:
                guard let counted = faults.countHere(for: request.id, knowing: request.counts)
                else { throw Fault.Problem("there is no fault \(request.id)") }
                (response.isTaken, response.counts) = counted
            case .share: faults.merge(request.counts, into: request.id)
            case .compact:
                for replica in try compactable(request, context) where replica.isInUse {
                    context.broker.cleaner.request(replica)
                }
            case .catchUp:
                return context.withLatestMetadata(keptByteCount: 0) { isCurrent in
                    .reply(
                        context.reply(ControlFaultsResponse(isCurrent ? .none : .requestTimedOut)))
                }
            case .listReaders:
                (response.readers, response.nowMs) = (faults.readers.all, Timestamp.now().rawValue)
            case nil: throw Fault.Problem("the action \(request.action) is unknown")
            }
            response.isCompacting = replicas(request, context).contains(
                where: context.broker.cleaner.isRequested)
        } catch {
            response = ControlFaultsResponse(.invalidRequest)
            response.errorMessage = error.sentence
        }
        return .reply(context.reply(response))
    }

    /// Closing segments writes files.
    static func isSlow(_ request: ControlFaultsRequest) -> Bool {
        request.action == FaultAction.compact.rawValue
    }

    /// This broker's replicas of the request's topic.
    private static func replicas(_ request: ControlFaultsRequest, _ context: RequestContext)
        -> [Replica]
    {
        guard let topic = request.topic else { return [] }
        return context.broker.core.replicas.all.filter { $0.partition.topic == topic }
    }

    private static func compactable(_ request: ControlFaultsRequest, _ context: RequestContext)
        throws(Fault.Problem) -> [Replica]
    {
        let found: [Replica] = replicas(request, context)
        for replica in found {
            guard replica.configuration.isCompacted else {
                throw Fault.Problem("the cleanup.policy of the topic does not include compact")
            }
            guard !replica.configuration.remoteStorageEnable, !replica.evictsEarly else {
                throw Fault.Problem("a topic in an object store is compacted only in its own time")
            }
        }
        return found
    }
}

extension ControlFaultsResponse: CodedResponse {}
