package import Syscalls
package import Telemetry

/// The connections of the broker, counted: over all, by address, and by loop.
///
/// No limit locks everybody out. If a limit leaves no place at all, clients on the broker's own machine still get a
/// few connections (``admitLocal(_:)``), so that an operator can change the limit back.
package final class ConnectionLedger: Sendable {
    private let limits: Lock<ConnectionLimits>
    private let hosts: NamedHosts
    private let counts: Lock<Counts>

    fileprivate struct Counts {
        var total = 0
        var byAddress: [IPAddress: Int] = [:]
        /// The counts by network, which approximates one user: an IPv4 address, or an IPv6 /64.
        var byNetwork: [IPAddress: Int] = [:]
        var byLoop: [Int]
    }

    /// What becomes of a connection.
    package enum Admission: Equatable, Sendable {
        /// It goes to the loop that has fewest.
        case admitted(loop: Int)
        /// It is admitted, and a connection from `network`, which has the most, must be closed to make room.
        case inPlaceOf(network: IPAddress, loop: Int)
        /// It is closed at once (C-13).
        case refused(Refusal)
    }

    /// Why a connection is refused.
    package struct Refusal: Equatable, Sendable {
        /// The setting or quota whose limit is reached.
        package let limit: String
        /// Whether the limit can lock out every client, in which case local clients get an exception.
        package let isShut: Bool

        package init(by limit: String, isShut: Bool) {
            self.limit = limit
            self.isShut = isShut
        }
    }

    /// Connections for each address of the broker's own machine if a limit leaves no place at all.
    ///
    /// Kafka's tools open two for a command.
    private static let localConnections = 4

    /// `log` gets a line for hosts that have a limit of their own, and no address.
    package init(_ limits: ConnectionLimits, loops: Int, log: Log = Logs.silent) {
        self.limits = Lock(limits)
        hosts = NamedHosts(log: log)
        counts = Lock(Counts(byLoop: Array(repeating: 0, count: loops)))
        hosts.lookUp(Set(limits.perNameOverrides.keys))
    }

    package var total: Int {
        counts.withLock { $0.total }
    }

    /// Takes other limits into force, for connections to come.
    package func limit(to limits: ConnectionLimits) {
        self.limits.withLock { $0 = limits }
        hosts.lookUp(Set(limits.perNameOverrides.keys))
    }

    /// Counts a connection if the limits admit it.
    ///
    /// At `max.connections`, a client from a network with few connections replaces one from the network with the most.
    /// Other brokers, which connect to ``ConnectionLimits/peerListener``, are exempt from that limit, and relays from that of an address too.
    package func admit(_ address: IPAddress, isPeer: Bool = false, isRelay: Bool = false)
        -> Admission
    {
        let names = hosts.names(of: address)
        let (perAddress, most, name) = limits.withLock { limits in
            let own = limits.perAddressOverrides[address]
            let ofName = names.compactMap { limits.perNameOverrides[$0] }.min()
            return (own ?? ofName ?? limits.perAddress, limits.connections, limits.nameOfLimit)
        }
        return counts.withLock { counts in
            guard isRelay || counts.byAddress[address, default: 0] < perAddress else {
                return .refused(Refusal(by: "max.connections.per.ip", isShut: perAddress == 0))
            }
            guard counts.total >= most else {
                return .admitted(loop: counts.enter(address))
            }
            let heaviest = counts.byNetwork.max { $0.value < $1.value }
            let isLighter =
                counts.byNetwork[address.network, default: 0] + 1 < heaviest?.value ?? 0
            guard isPeer || isLighter else {
                return .refused(Refusal(by: name, isShut: true))
            }
            let loop = counts.enter(address)
            return heaviest.map { .inPlaceOf(network: $0.key, loop: loop) } ?? .admitted(loop: loop)
        }
    }

    /// Enters a connection from the broker's own machine that a limit would refuse.
    ///
    /// - Returns: the loop that serves it, or nil if the address has enough connections.
    package func admitLocal(_ address: IPAddress) -> Int? {
        counts.withLock { counts in
            counts.byAddress[address, default: 0] < Self.localConnections
                ? counts.enter(address) : nil
        }
    }

    /// Enters a connection of the HTTP API, which has limits of its own; returns the loop that serves it.
    func admitInside(_ address: IPAddress) -> Int { counts.withLock { $0.enter(address) } }

    /// Takes a connection out again.
    package func leave(_ address: IPAddress, loop: Int) {
        counts.withLock { $0.leave(address, loop: loop) }
    }
}

extension ConnectionLedger.Counts {
    /// Enters a connection with the loop that has fewest.
    fileprivate mutating func enter(_ address: IPAddress) -> Int {
        var fewest = 0
        for loop in byLoop.indices where byLoop[loop] < byLoop[fewest] {
            fewest = loop
        }
        total += 1
        byLoop[fewest] += 1
        byAddress[address, default: 0] += 1
        byNetwork[address.network, default: 0] += 1
        return fewest
    }

    fileprivate mutating func leave(_ address: IPAddress, loop: Int) {
        total -= 1
        byLoop[loop] -= 1
        Self.subtract(address, from: &byAddress)
        Self.subtract(address.network, from: &byNetwork)
    }

    private static func subtract(_ address: IPAddress, from counts: inout [IPAddress: Int]) {
        let left = counts[address, default: 1] - 1
        counts[address] = left > 0 ? left : nil
    }
}
