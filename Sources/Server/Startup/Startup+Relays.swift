import Configuration
import GatewayNetwork
import Syscalls

extension Startup {
    /// Binds the ports of `strom.relay.ports`, each with the host and the protection of its listener.
    func bindRelayPorts(beside listeners: [BoundListener]) throws(Failure) -> [BoundListener] {
        var bound: [BoundListener] = []
        for endpoint in configuration.listeners {
            guard let range = configuration.diskless.relayPorts.ranges[endpoint.name] else {
                continue
            }
            for (target, port) in zip(Int32(0)..., range) where target != configuration.nodeID {
                do throws(BindFailure) {
                    var listener: BoundListener = try BoundListener(
                        ListenerEndpoint(
                            name: endpoint.name, security: endpoint.security, host: endpoint.host,
                            port: port), SocketOptions(configuration),
                        tls: listeners.first { $0.name == endpoint.name }?.tls)
                    listener.relayTarget = target
                    bound.append(listener)
                } catch {
                    throw Failure(
                        explained(error.description, about: RelayPorts.setting),
                        advice: "Choose a range of free ports for \(RelayPorts.setting).")
                }
            }
        }
        return bound
    }
}
