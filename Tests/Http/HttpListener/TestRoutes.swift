import ClusterBroker
import HttpListener
import Scheduling
import Syscalls
import Telemetry

extension HttpCapacity {
    /// The smallest capacity: 64 connections, and 85 KiB each for large bodies, answers and pages.
    static func small(
        _ execution: Execution = .inline, failedLoginDelayMs: Int64 = 0
    ) -> HttpCapacity {
        HttpCapacity(
            MemoryLedger(ceiling: 1 << 20), openFiles: 0, failedLoginDelayMs: failedLoginDelayMs,
            execution: execution
        ) { _ in }
    }
}

extension RouteTable {
    /// Begins a request of this machine, and gives it its body.
    func send(
        _ method: String, _ path: String, headers: [(name: String, value: String)] = [],
        body: [String] = []
    ) -> HttpExchange {
        let client = HttpPeer(at: .loopback4)
        let exchange = begin(method, path, headers: headers, from: client) {}
        for piece in body { _ = exchange.receive(Array(piece.utf8)) }
        return exchange
    }
}
