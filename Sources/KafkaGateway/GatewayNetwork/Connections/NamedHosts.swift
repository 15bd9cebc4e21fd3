internal import Scheduling
internal import Syscalls
internal import Telemetry

/// The addresses of the hosts that `max.connections.per.ip.overrides` names.
///
/// A resolver may take half a minute, so names are resolved on a separate thread. Each is resolved once, and its
/// addresses hold until the broker stops.
final class NamedHosts: Sendable {
    private let log: Log
    private let table = Lock(Table())

    private struct Table {
        var names: [IPAddress: Set<String>] = [:]
        /// Those that have their addresses, or are being looked up.
        var known: Set<String> = []
    }

    init(log: Log) {
        self.log = log
    }

    func names(of address: IPAddress) -> Set<String> {
        table.withLock { $0.names[address] ?? [] }
    }

    /// Begins to look up those that are not known; one that has no address is tried again by the next call.
    func lookUp(_ names: Set<String>) {
        let unknown = table.withLock { table in
            let unknown = names.subtracting(table.known)
            table.known.formUnion(unknown)
            return unknown
        }
        guard !unknown.isEmpty else { return }
        do throws(Errno) {
            try ThreadGroup.startDetached(name: "resolver") {
                for name in unknown { self.resolve(name) }
            }
        } catch {
            for name in unknown { forget(name, because: "\(error)") }
        }
    }

    private func resolve(_ name: String) {
        do throws(ResolutionFailure) {
            let addresses = try SocketAddress.resolve(name, port: 0)
            table.withLock { table in
                for address in addresses { table.names[address.ip, default: []].insert(name) }
            }
        } catch {
            forget(name, because: error.reason)
        }
    }

    private func forget(_ name: String, because reason: String) {
        table.withLock { _ = $0.known.remove(name) }
        log.warning(
            "a host in max.connections.per.ip.overrides has no address; its limit has no effect",
            ["host": name, "reason": reason])
    }
}
