import ClusterPeers
import EventLoop
import GatewayNetwork
import Syscalls
import TLS

/// Tells brokers from other callers, before the gateway serves the listener.
extension BoundListener {
    /// A caller that says nothing delays the next one by this time.
    private static var maxSilenceMs: Int64 { 1000 }

    /// Closes the pending connections, and returns whether one of them came from another node, which will connect again.
    ///
    /// Port probes, scanners and command-line clients do not count as nodes.
    func takeCallOfNode() -> Bool {
        for listening in sockets {
            while let socket = listening.takeCaller() {
                let text: String = String(
                    decoding: (try? firstBytes(from: socket)) ?? [], as: UTF8.self)
                if [Peers.softwareName, Peers.joiningClientID].contains(where: { text.contains($0) }
                ) {
                    return true
                }
            }
        }
        return false
    }

    /// Returns what the first read brings; a node sends its ApiVersions in one piece.
    private func firstBytes(from socket: borrowing Socket) throws -> [UInt8] {
        let end: Instant = Instant.now().advanced(byMilliseconds: Self.maxSilenceMs)
        var session: TLSSession?
        if let tls { session = TLSSession(accepting: socket, tls.context) }
        var bytes: [UInt8] = Array(repeating: 0, count: 512)
        while Instant.now() < end {
            if try session?.handshake() ?? .complete == .complete {
                var span: MutableSpan<UInt8> = bytes.mutableSpan
                var room: MutableRawSpan = unsafe span.mutableBytes
                let count: Int? =
                    if let session { try session.receive(into: &room) } else {
                        try socket.receive(into: &room)
                    }
                if let count { return Array(bytes.prefix(count)) }
            }
            _ = try socket.descriptor.waitUntilReadable(milliseconds: 20)
        }
        return []
    }
}
