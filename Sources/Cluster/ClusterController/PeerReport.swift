package import KafkaMessages

/// What a broker has seen of other brokers, which it sends with each heartbeat.
package struct PeerReport: Sendable, Equatable {
    /// The brokers that do not answer its probes.
    package var silent: Set<Int32>
    /// The brokers that it keeps out of its in-sync sets, because they are slow followers.
    package var slow: Set<Int32>

    package init(silent: Set<Int32> = [], slow: Set<Int32> = []) {
        self.silent = silent
        self.slow = slow
    }

    /// The report in the tags of a heartbeat.
    package init(_ request: BrokerHeartbeatRequest) {
        self.init(silent: Set(request.silentBrokers), slow: Set(request.slowBrokers))
    }

    /// Whether it names no broker.
    package var isEmpty: Bool { silent.isEmpty && slow.isEmpty }

    /// Puts the report into a heartbeat.
    package func write(to request: inout BrokerHeartbeatRequest) {
        request.silentBrokers = silent.sorted()
        request.slowBrokers = slow.sorted()
    }
}
