internal import ClusterPeers
internal import QuorumSimulation
internal import SimulationCore
internal import Syscalls

/// The addresses of the machines, and the links between them.
extension ClusterStage {
    /// An address that leads to a machine.
    struct Listener: Sendable {
        let address: PeerAddress
        let machine: Int
        let name: String
        /// The broker to which a relay port leads.
        var relayTarget: Int32?
    }

    /// Makes new connections to an address reach a listener of a machine, instead of whoever had
    /// the address.
    func listen(at address: PeerAddress, machine: Int, listener: String = "PLAINTEXT") {
        state.withLock { state in
            state.listeners.removeAll { $0.address == address }
            state.listeners.append(Listener(address: address, machine: machine, name: listener))
        }
    }

    /// Takes all addresses from a machine: new connections to them are refused.
    func stopListening(_ machine: Int) {
        state.withLock { $0.listeners.removeAll { $0.machine == machine } }
    }

    func listener(at address: PeerAddress) -> Listener? {
        let listeners = state.withLock { $0.listeners }
        guard relays != nil, address.port >= RelayChecker.firstPort else {
            return listeners.first { $0.address == address }
        }
        var listener = listeners.first { $0.address.host == address.host }
        listener?.relayTarget = Int32(address.port - RelayChecker.firstPort)
        return listener
    }

    /// What the wall clock of the machine with an address says.
    func wallTime(at address: PeerAddress) -> Timestamp {
        wallTime(at: listener(at: address)?.machine ?? 0)
    }

    /// One of the addresses with which clients begin.
    var anyAddress: PeerAddress? {
        state.withLock { state in
            let open: [Listener] = state.listeners.filter {
                $0.name != ClusterSettings.controllerListener
            }
            return open.isEmpty ? nil : state.random.pick(open).address
        }
    }

    /// How many microseconds a message takes; nil if it is lost.
    ///
    /// No cut concerns clients.
    func delay(from sender: ConnectionEnd, to receiver: ConnectionEnd, isRequest: Bool) -> Int64? {
        state.withLock { state in
            if let from = sender.machine, let to = receiver.machine,
                state.network.isCut(from, to)
                    || isRequest && state.blockedCalls.contains([from, to])
            {
                return nil
            }
            return state.network.delay(&state.random)
        }
    }

    /// Notes a new connection.
    func add(_ connection: SimulatedConnection) {
        state.withLock { state in
            state.connections.removeAll { !$0.isOpen }
            state.connections.append(connection)
        }
    }

    /// Breaks the connections from relays to their targets, as a firewall might; requests under way may be lost.
    func resetRelays() {
        for connection in state.withLock({ $0.connections }) where connection.isOfRelay {
            connection.breakOff()
        }
    }

    /// Ends the connections that the process of a machine has made.
    func endConnections(from machine: Int, isNoticed: Bool) {
        let own = state.withLock { $0.connections.filter { $0.origin.machine == machine } }
        for connection in own { connection.end(isNoticed: isNoticed) }
    }
}
