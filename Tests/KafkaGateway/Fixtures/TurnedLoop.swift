import ClusterBroker
import Configuration
import Glibc
import KafkaProtocol
import LogEngine
import SimulationCore
import StorageSimulation
import Syscalls
import Telemetry

@testable import EventLoop
@testable import GatewayNetwork
@testable import KafkaGateway

/// One loop of a gateway that the test turns itself, so that it can look at all that the loop holds.
final class TurnedLoop {
    let loop: GatewayLoop
    let address: SocketAddress
    let memory: MemoryLedger
    /// What the accounts held before the first connection.
    private let before: [Int]

    init(_ change: (inout BrokerConfiguration) -> Void = { _ in }) throws {
        var configuration = BrokerConfiguration()
        configuration.loops = 1
        change(&configuration)
        // A small send buffer, so that answers which nobody reads soon stay with the broker.
        let listener = try BoundListener(
            ListenerEndpoint(name: "PLAINTEXT", security: .plaintext, host: "127.0.0.1", port: 0),
            SocketOptions(backlog: 128, buffers: SocketBuffers(send: 16_000)))
        address = listener.address
        let broker = try LocalBroker.onSimulatedDisk(configuration, SimulatedDisk(seed: 1))
        memory = broker.memory
        before = MemoryAccount.allCases.map { broker.memory[$0] }
        let sessions = FetchSessions(
            configuration, memory: memory, random: SeededGenerator(seed: 2))
        let quotas = QuotaLedger(configuration)
        let limits = ConnectionLimits(configuration, openFiles: 8192, memory: 1 << 30)
        let inbox = try LoopMailboxes()
        let shared = GatewayShared(
            table: TestApis.table, limits: limits,
            connections: ConnectionLedger(limits, loops: 1), inboxes: [inbox], published: nil,
            isMetered: false, log: Logs.silent, closed: ClosedConnections())
        loop = try GatewayLoop(
            LoopPlan(index: 0, shared: shared, mailbox: inbox.events, listeners: [listener]) {
                LoopContext(
                    broker: broker, sessions: sessions, quotas: quotas, levels: Logs().levels,
                    mailbox: $0, image: broker.image)
            })
    }

    /// Takes turns until the condition holds.
    ///
    /// - Returns: false where it does not within thirty seconds.
    func turn(until condition: () throws -> Bool) rethrows -> Bool {
        let end = Instant.now().advanced(byMilliseconds: 30_000)
        while try !condition() {
            guard Instant.now() < end else { return false }
            let alarm = loop.events.schedule(at: Instant.now().advanced(byMilliseconds: 1)) {}
            loop.events.turn(
                hasEvents: { !loop.inbox.events.isEmpty || !loop.inbox.arrivals.isEmpty },
                readEvents: { loop.readEvents() }, atEnd: { loop.endTurn() })
            loop.events.cancel(alarm)
        }
        return true
    }

    /// What the loop holds, by name; empty where everything is as it was before the first connection, but for
    /// buffers that it keeps for the next one.
    var held: [String: Int] {
        loop.memory.enterDrift()
        var held = [
            "connections": loop.connections.count, "places": loop.shared.connections.total,
            "owing": loop.owing.count, "waits": loop.waits.isEmpty ? 0 : 1,
            "line": loop.memoryQueue.isEmpty ? 0 : 1,
            "timers": loop.isStopping ? 0 : loop.events.timers.count - (loop.isSweeping ? 1 : 0),
        ]
        for account in MemoryAccount.allCases where account != .buffers {
            held["\(account)"] = memory[account] - before[account.rawValue]
        }
        held = held.filter { $0.value != 0 }
        // It takes long to look at all descriptors.
        if held.isEmpty, descriptors > 0 { held["descriptors"] = descriptors }
        return held
    }

    /// The connections that the kernel has open for the broker.
    ///
    /// Other tests of this process may have the same port at another address, such as ::1.
    private var descriptors: Int {
        let names = (try? FileSystem.list("/proc/self/fd")) ?? []
        return names.compactMap { Int32($0.name) }.count { number in
            var local = sockaddr_in()
            var peer = sockaddr_in()
            return unsafe name(of: number, &local, by: getsockname)
                && name(of: number, &peer, by: getpeername)
                && local.sin_family == AF_INET
                && UInt32(bigEndian: local.sin_addr.s_addr) == INADDR_LOOPBACK
                && UInt16(bigEndian: local.sin_port) == address.port
        }
    }

    private func name(
        of socket: Int32, _ address: inout sockaddr_in,
        by ask: (Int32, UnsafeMutablePointer<sockaddr>?, UnsafeMutablePointer<socklen_t>?) -> Int32
    ) -> Bool {
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        return unsafe withUnsafeMutablePointer(to: &address) { address in
            unsafe address.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                unsafe ask(socket, $0, &length) == 0
            }
        }
    }
}
