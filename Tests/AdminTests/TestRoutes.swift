import Admin
import ClusterBroker
import Scheduling
import Syscalls
import Telemetry

extension HttpCapacity {
    /// The smallest capacity: 64 connections, and 256 KiB for large bodies and answers.
    static func small(_ execution: Execution = .inline) -> HttpCapacity {
        HttpCapacity(MemoryLedger(ceiling: 1 << 20), openFiles: 0, execution: execution)
    }
}

extension RouteTable {
    /// Begins a request of this machine, and gives it its body.
    func send(
        _ method: String, _ path: String, headers: [(name: String, value: String)] = [],
        body: [String] = []
    ) -> HttpExchange {
        let client = HttpClient(at: .loopback4)
        let exchange = begin(method, path, headers: headers, from: client) {}
        for piece in body { exchange.receive(Array(piece.utf8)) }
        return exchange
    }
}
