internal import Bytes
internal import ClusterBroker
internal import ClusterPeers
internal import KafkaGateway
internal import KafkaMessages
internal import KafkaProtocol
internal import Security
internal import Syscalls

/// ZR1 to ZR5: it knows what clients have sent to relays, and sees what the targets begin.
///
/// Each relayed request has a number of its own as its correlation id. All of it runs in the world's one thread.
final class RelayChecker: @unchecked Sendable {
    /// One connection of a client to a relay.
    final class Line {
        let principal: Principal
        let target: Int32
        /// Its Produce requests that have not begun, oldest first.
        fileprivate var unbegun: [Int32] = []

        fileprivate init(_ principal: Principal, to target: Int32) {
            self.principal = principal
            self.target = target
        }
    }

    private struct Sent {
        let line: Line
        let frame: [UInt8]
        let begun: (SimulatedProcess) -> Void
    }

    static let zones = ["a", "b", "c"]
    static let firstPort: UInt16 = 9100
    static let portCount: UInt16 = 6

    /// Whether the store has worked for so long that no record may travel between brokers.
    var isStoreSound = false
    private(set) var eventCounts: [String: Int] = [:]
    private let checkers: RecordCheckers
    private var sent: [Int32: Sent] = [:]
    private var lastNumber: Int32 = 0

    init(reportingTo checkers: RecordCheckers) { self.checkers = checkers }

    static func zone(of node: Int32) -> String { zones[Int(node - 1) % zones.count] }

    func connect(to target: Int32) -> Line {
        lastNumber += 1
        return Line(Principal(name: "client\(lastNumber)"), to: target)
    }

    /// Numbers a request that a relay has received; `begun` is called at the target, if it is a Produce.
    func relay<Answer>(
        _ request: EncodedRequest<Answer>, on line: Line,
        begun: @escaping (SimulatedProcess) -> Void
    ) -> EncodedRequest<Answer> {
        lastNumber += 1
        let numbered = request.numbered(lastNumber)
        guard request.apiKey == .produce else { return numbered }
        sent[lastNumber] = Sent(line: line, frame: numbered.frame, begun: begun)
        line.unbegun.append(lastNumber)
        return numbered
    }

    /// A target begins a relayed Produce; the result tells the request's own witness of that.
    fileprivate func begins(_ frame: [UInt8], in context: RequestContext)
        -> ((SimulatedProcess) -> Void)?
    {
        let number = context.header.correlationID
        guard let request = sent[number], request.frame == frame else {
            checkers.report("ZR2", "a damaged frame begins, and may be acknowledged")
            return nil
        }
        let line = request.line
        guard line.unbegun.first == number else {
            checkers.report("ZR1", "request \(number) begins, and \(line.unbegun) are due")
            return nil
        }
        line.unbegun.removeFirst()
        let client = context.connection
        if client.principal != line.principal || client.listener != "PLAINTEXT" {
            checkers.report("ZR3", "\(line.principal) is served as \(client.principal)")
        }
        if context.loop.broker.nodeID != line.target {
            checkers.report("ZR5", "request \(number) for \(line.target) reaches another broker")
        }
        eventCounts["relayed batches", default: 0] += 1
        return request.begun
    }

    /// Looks at what travels between a relay and its target.
    func passes(_ frame: RelayedFrame) {
        let hasRecords =
            if case .bytes(let bytes) = frame.pieces.first?.plain {
                bytes.starts(with: [0, 0])
            } else {
                // A reply has plain bytes before and behind each slice of records, unless it is held back.
                frame.pieces.first.map { $0.extent < 0 && $0.length > 0 } == true
                    || zip(frame.pieces, frame.pieces.dropFirst()).contains {
                        $0.extent + $1.extent == -2
                    }
            }
        if hasRecords {
            eventCounts["plain frames", default: 0] += 1
            if isStoreSound { checkers.report("ZR4", "records travel between brokers") }
        }
        guard frame.pieces.count > 1 else { return }
        for extent in frame.extents {
            eventCounts[
                extent.key.contains("/wal/") ? "reads of WALs" : "reads of parcels", default: 0] +=
                1
        }
    }

    /// Checks the virtual brokers that a client of a zone is told of.
    func check(_ brokers: [MetadataResponse.Brokers], toldTo zone: String) {
        for virtualBroker in brokers where virtualBroker.nodeId >= 1_000_000 {
            let (relay, target) = (virtualBroker.nodeId / 1000 % 1000, virtualBroker.nodeId % 1000)
            guard
                virtualBroker.host != brokers.first(where: { $0.nodeId == relay })?.host
                    || virtualBroker.port != Int32(Self.firstPort) + target
                    || Self.zone(of: relay) != zone
                    || virtualBroker.rack != Self.zone(of: target)
            else { continue }
            checkers.report("ZR5", "a client in \(zone) is told of \(virtualBroker)")
        }
    }
}

/// Leads from a broker to the checker.
final class RelayWitness: Service, @unchecked Sendable {
    let checker: RelayChecker
    weak var process: SimulatedProcess?

    init(_ checker: RelayChecker) { self.checker = checker }
}

/// Produce, which shows its relayed requests to the checker.
enum WitnessedProduce: Api {
    static let key = Produce.key
    static let versions = Produce.versions

    static func authorize(_ request: inout ProduceRequest, _ access: Access)
        -> Refusal<ProduceResponse>?
    {
        Produce.authorize(&request, access)
    }

    static func begin(
        _ request: ProduceRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard context.connection.relay != nil,
            let witness = context.loop.broker.service(RelayWitness.self)
        else { return Produce.begin(request, frame: &frame, in: context) }
        let bytes = unsafe frame.withUnsafeBytes { unsafe Array($0) }
        let begun = witness.checker.begins(bytes, in: context)
        let outcome = Produce.begin(request, frame: &frame, in: context)
        if let process = witness.process, !process.isDown { begun?(process) }
        return outcome
    }
}
