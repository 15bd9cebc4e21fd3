import ClusterMetadata
import Configuration
import Syscalls
import Telemetry

// A client that sends a request for which there is no memory is disconnected, and does not learn why. So the memory
// for requests grows with the largest message that the settings allow. If `strom.memory.bytes` is set, the settings
// must fit it.

extension MemoryLedger {
    /// The ceiling on small machines.
    private static let minCeilingBytes = 64 << 20

    /// The ledger for a machine with so many bytes of memory; 0 if they are unknown.
    ///
    /// If `strom.memory.bytes` is not set, the ceiling is a quarter of the memory, but no higher than the largest
    /// request needs. Larger messages raise it to half of the memory at most.
    convenience init(_ configuration: BrokerConfiguration, of machine: Int) {
        let state = configuration.memory.maxStateBytes
        let given = Int(clamping: configuration.memory.maxBytes)
        let enough = Self.ceiling(forRequestsOf: configuration.requests.maxBytes)
        self.init(
            ceiling: given > 0 ? given : max(Self.minCeilingBytes, min(enough, machine / 4)),
            most: given > 0 ? given : machine / 2,
            inFlight: Int(clamping: configuration.memory.maxQueuedRequestBytes),
            state: state < 0 ? machine / 8 : Int(clamping: state))
    }
}

/// Keeps the memory for requests in step with the largest message that the settings allow.
struct MessageMemory: Sendable {
    private let configuration: BrokerConfiguration
    private let ledger: MemoryLedger
    private let log: Log
    private let largest = Lock(0)

    init(_ configuration: BrokerConfiguration, _ ledger: MemoryLedger, _ log: Log) {
        self.configuration = configuration
        self.ledger = ledger
        self.log = log
    }

    /// Makes room for messages of so many bytes, and warns if there is too little memory for them.
    func makeRoom(forMessagesOf byteCount: Int) {
        let isLarger = largest.withLock { largest in
            defer { largest = max(largest, byteCount) }
            return byteCount > largest
        }
        guard isLarger else { return }
        let request = configuration.requestBytes(forMessagesOf: byteCount)
        guard !ledger.makeRoom(forRequestsOf: request) else { return }
        log.warning(
            "the settings allow messages that are too large for the memory; clients that send them are disconnected",
            [
                "largestMessage": "\(byteCount)", "largestRequest": "\(ledger.maxRequestBytes)",
                "strom.memory.bytes": "\(ledger.ceiling)",
                "needed": "\(configuration.memoryBytes(forMessagesOf: byteCount))",
            ])
    }
}
