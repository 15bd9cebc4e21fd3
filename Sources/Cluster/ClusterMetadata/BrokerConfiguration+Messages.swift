package import Configuration
import Telemetry

extension BrokerConfiguration {
    /// The most bytes that a request has beside its records.
    private static let headerBytes = 4096

    /// The largest request that a message of so many bytes makes.
    package func requestBytes(forMessagesOf byteCount: Int) -> Int {
        min(byteCount + Self.headerBytes, requests.maxBytes)
    }

    /// The `strom.memory.bytes` that messages of so many bytes need.
    package func memoryBytes(forMessagesOf byteCount: Int) -> Int {
        MemoryLedger.ceiling(forRequestsOf: requestBytes(forMessagesOf: byteCount))
    }
}
