import ClusterMetadata
import Configuration
import KafkaProtocol
import Relaying
import Syscalls

extension LoopContext {
    /// Counts records that a client has written or read, if this broker is in a zone and the topic can be relayed.
    ///
    /// Those for a relay are counted later, when their way is known.
    func count(
        _ byteCount: Int, of client: ConnectionInfo, in topic: @autoclosure () -> TopicImage?,
        areRead: Bool
    ) {
        guard let zone, !areRead || client.relay == nil, topic()?.isRelayable == true else {
            return
        }
        let direct: ZoneTraffic.Way =
            client.route?.zone.map { $0 == zone ? .local : .direct } ?? .unknown
        count(byteCount, of: client, by: client.relayedWay ?? direct)
    }

    func count(_ byteCount: Int, of client: ConnectionInfo, by way: ZoneTraffic.Way) {
        guard byteCount > 0, !client.isFromPeer, let route = client.route else { return }
        relays?.traffic.add(byteCount, of: route, by: way)
    }
}

extension RequestContext {
    /// Warns the operator if the client names a zone in which there is no broker, although the cluster has relays.
    func checkZone() {
        guard let zone = connection.route?.zone, image.hasRelays,
            !image.brokers.values.contains(where: { $0.rack == zone })
        else { return }
        loop.warnings.warn(
            about: "zone of \(connection.peerAddress.ip)", now: loop.now,
            "a client names a zone that is no broker's broker.rack, so its records cross zones",
            [
                "client": header.clientID ?? "", "peer": "\(connection.peerAddress)",
                "zones": Set(image.brokers.values.compactMap(\.rack)).sorted()
                    .joined(separator: ","),
            ])
    }
}
