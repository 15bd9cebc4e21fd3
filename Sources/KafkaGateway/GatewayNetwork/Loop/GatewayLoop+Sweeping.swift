internal import EventLoop
internal import KafkaGateway
internal import Syscalls

/// Idle connections are closed (C-12), and memory that nobody needs is given back.
extension GatewayLoop {
    private var sweepMs: Int64 {
        let idle = shared.limits.idleMs
        return idle > 0 ? min(5000, max(50, idle / 4)) : 5000
    }

    func beginSweeping() {
        guard !isSweeping else { return }
        isSweeping = true
        events.schedule(at: events.now.advanced(byMilliseconds: sweepMs)) { [unowned self] in
            self.isSweeping = false
            self.sweep()
        }
    }

    /// Returns buffers and free heap to the system if there was traffic since the last call.
    private func trim() {
        guard pool.trim() || hasReceived else { return }
        memory.note(buffers: pool.largeBytes)
        hasReceived = false
        Machine.trimMemory()
    }

    private func sweep() {
        trim()
        memory.enterDrift()
        closeFileHolders()
        let idle = shared.limits.idleMs
        if idle > 0 {
            for connection in connections.values
            where connection.waits.isEmpty
                && events.now.milliseconds(since: connection.lastActive) > idle
            {
                connection.close(because: .idle)
            }
        }
        if !connections.isEmpty || !pool.isEmpty { beginSweeping() }
    }
}
