package import ClusterBroker
import ClusterMetadata
package import ClusterPeers
import Configuration
package import Diskless
package import KafkaMessages
package import LogTier
package import ObjectStorage
import Syscalls
package import Telemetry

/// Keeps the records of diskless topics from crossing zones: the object store carries them, and the network only says
/// where they are.
///
/// A broker in the client's zone relays its connection to the leader. The gateway does that (`RelayLine`, `Relay`); this
/// service has what all its loops share. docs/internals/relays.md explains the protocol.
package final class RelayService: Service {
    /// What uses the store and the network; it is made for the first relayed request.
    package struct Parts: Sendable {
        package let store: RelayStore
        package let relayObjects: RelayObjectWriter
        package let extents: ExtentCache
        package let places: WalLocations
        /// Each client costs a handshake and a login there, so these are not the connections that the quorum uses.
        package let peers: any PeerNetwork
    }

    package let links: RelayLinks
    package let traffic: ZoneTraffic = ZoneTraffic()
    /// Counts the records that this broker has sent to another one as plain bytes.
    package let plainBytes: Tally = Tally()
    /// How many Produce requests of this broker's clients wait for a leader in another zone.
    package let writeCount: Tally = Tally()
    /// The size of the frames that this broker keeps until their leaders have them.
    package let keptBytes: Tally = Tally()
    /// Counts all bytes of the Relay requests that this broker has got, and of its responses.
    package let networkBytes: Tally = Tally()
    /// A relay object is deleted after this time.
    package let relayObjectMs: Int64
    private let store: (any ObjectStore)?
    private let context: ServiceContext
    private let parts: Lock<Parts?> = Lock(nil)

    private static let maxDrainMs: Int64 = 2000
    private static let counters: [Metric] = [
        Metric(
            "strom_relay_parcels_total", .counter,
            help: "Objects that this broker has uploaded to carry records to another zone."),
        Metric("strom_relay_parcel_bytes_total", .counter, help: "Size of these objects."),
        Metric(
            "strom_relay_downloads_total", .counter,
            help: "Requests to the object store for records from another zone."),
        Metric(
            "strom_relay_plain_bytes_total", .counter,
            help: "Relayed records that this broker has sent to another zone, because the object "
                + "store failed."),
        Metric(
            "strom_relay_network_bytes_total", .counter,
            help:
                "All bytes that relays have exchanged with this broker over the network: requests, responses, "
                + "probes and plain records, without the headers of TCP and TLS."),
    ]

    /// The service of a node with this store.
    package static func factory(_ store: (any ObjectStore)?, limits: WalLimits) -> ServiceFactory {
        ServiceFactory(metrics: [ZoneTraffic.total, ZoneTraffic.byClient] + counters) {
            RelayService(store, relayObjectMs: limits.relayObjectMs, $0)
        }
    }

    private init(_ store: (any ObjectStore)?, relayObjectMs: Int64, _ context: ServiceContext) {
        self.store = store
        self.relayObjectMs = relayObjectMs
        self.context = context
        links = RelayLinks(context)
    }

    /// Returns nil while the cluster has no name in the store, and so no diskless topic.
    package func parts(on broker: BrokerCore) -> Parts? {
        if let made = parts.withLock({ $0 }) { return made }
        guard let name = broker.image.tierName,
            let places = broker.service(DisklessService.self)?.places
        else { return nil }
        return parts.withLock { parts in
            if let parts { return parts }
            let store = RelayStore(store, of: name, process: broker.incarnation, context)
            parts = Parts(
                store: store, relayObjects: RelayObjectWriter(store, on: broker),
                extents: ExtentCache(store, context.memory), places: places,
                peers: broker.makePeers(clientID: "strom-relay-\(broker.nodeID)"))
            return parts
        }
    }

    /// Returns what a target says of itself to a relay that has this epoch here.
    package func state(granting epoch: Int32) -> RelayResponse {
        RelayResponse(
            epoch: epoch, wantsPlainBytes: parts.withLock { $0 }?.store.isFailing ?? false)
    }

    package func imageChanged(on broker: BrokerCore) { links.follow(broker.image, on: broker) }

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        guard context.configuration.rack != nil || store != nil else { return [] }
        return [
            PeriodicTask(everyMs: 1000) { [self] round in
                links.follow(broker.image, on: broker)
                review(broker.image, at: round.now)
                guard let parts = parts.withLock({ $0 }) else { return }
                parts.store.probeIfDue(at: round.now)
                parts.extents.expire(at: round.now)
            },
            PeriodicTask(everyMs: relayObjectMs / 6) { [self] round in
                parts.withLock { $0 }?.relayObjects.delete(
                    olderThanMs: relayObjectMs, at: round.now)
            },
        ]
    }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {
        traffic.write(to: &page)
        let parts: Parts? = parts.withLock { $0 }
        let tallies: [Tally?] = [
            parts?.relayObjects.count, parts?.relayObjects.byteCount, parts?.extents.downloadCount,
            plainBytes, networkBytes,
        ]
        for (metric, tally) in zip(Self.counters, tallies) {
            page.begin(metric)
            page.sample(value: Int64(tally?.value ?? 0))
        }
    }

    /// Waits until the relayed producers have their answers, and deletes the relay objects; the broker has left its cluster.
    ///
    /// A producer without idempotence would otherwise send records again that its leader has.
    package func drain() {
        guard let parts = parts.withLock({ $0 }) else { return }
        let end: Instant = context.clock().advanced(byMilliseconds: Self.maxDrainMs)
        while writeCount.value > 0, context.clock() < end { Thread.sleep(milliseconds: 10) }
        while !parts.relayObjects.isEmpty, !parts.store.isFailing, context.clock() < end {
            parts.relayObjects.delete(olderThanMs: 0, at: context.clock())
            Thread.sleep(milliseconds: 10)
        }
    }

    package func stop() {
        links.stop()
        guard let parts = parts.withLock({ $0 }) else { return }
        parts.peers.stop()
        parts.store.stop()
    }

    // MARK: Alerts

    private func review(_ image: MetadataImage, at now: Instant) {
        context.alerts.set(traffic.review(in: image, at: now), of: .crossingZones)
        let flaw: (problem: String, advice: String)? = flaw(in: image)
        context.alerts.set(
            .unfitRelay, subject: RelayPorts.setting, problem: flaw?.problem,
            advice: flaw?.advice ?? "", log: context.log)
    }

    /// Why this broker's ports do not serve for every broker in another zone.
    private func flaw(in image: MetadataImage) -> (problem: String, advice: String)? {
        let ports: RelayPorts = context.configuration.diskless.relayPorts
        guard !ports.ranges.isEmpty, let own = image.brokers[context.configuration.nodeID],
            own.isUsable, image.usesOwnRecords
        else { return nil }
        guard own.relayPorts == ports else {
            return (
                "the cluster does not know this broker's strom.relay.ports",
                "A controller of an older version has registered it. Restart this broker."
            )
        }
        let others: [Int32] = image.brokers.values.filter { $0.rack != own.rack }.map(\.id)
        let large: [Int32] = (others + [own.id]).filter { !RelayPorts.nodeIDs.contains($0) }
        if let id = large.min() {
            return (
                "records cross zones, because broker \(id) has too large an id for a relay",
                "Relays and their leaders need a node.id below 1000."
            )
        }
        for (listener, range) in ports.ranges.sorted(by: { $0.key < $1.key }) {
            guard let id = others.max(), ports.port(for: id, on: listener) == nil else { continue }
            return (
                "records cross zones, because strom.relay.ports has no port for broker \(id)",
                "Give \(listener) at least \(id + 1) ports instead of \(range.count), and restart."
            )
        }
        return nil
    }
}
