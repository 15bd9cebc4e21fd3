package import Bytes
import ClusterBroker
import Configuration
import KafkaProtocol
import Security
import Syscalls

/// What the broker remembers of a client that pushes metrics: enough to hold it to its interval (N-12).
///
/// It belongs to the client's connection. So it ends with that, and nobody can throttle another client by using its id.
final class ClientInstance {
    let id: Uuid
    /// The version of the ``SubscriptionSet`` at creation; after a change the client gets a new instance.
    let version: Int
    var isTerminating: Bool = false
    var lastError: ErrorCode = .none
    private var lastRequest: Instant?
    /// The first push after a subscription may come early, because clients add jitter.
    private var hasPushed: Bool = false

    /// Bounds the instances of a connection; a client normally has one, and an evicted one is simply created again.
    static let maxOnConnection: Int = 4

    init(_ id: Uuid, version: Int) {
        self.id = id
        self.version = version
    }

    /// Whether a request is due; if so, the interval begins again.
    func admit(isPush: Bool, intervalMs: Int32, now: Instant) -> Bool {
        let elapsedMs = lastRequest.map { now.milliseconds(since: $0) } ?? .max
        // Clients count in whole milliseconds, so their interval can be almost one shorter.
        guard elapsedMs >= intervalMs - 1 || isPush && !hasPushed else { return false }
        lastRequest = now
        hasPushed = isPush
        return true
    }
}

extension LoopContext {
    /// Whether clients' metrics go somewhere; if not, their APIs are neither announced nor answered.
    var hasCollector: Bool { broker.configuration.otlp != nil }
}

extension RequestContext {
    /// Calls `respond` on the loop with the client's state and with what it is to push.
    ///
    /// A worker matches the subscriptions if that may take long. `respond` may use `workBytes` of memory, and holds
    /// `keptBytes` until it is called.
    func withClientInstance(
        _ id: Uuid, workBytes: Int = 0, keptBytes: Int = 0,
        respond: @escaping (ClientInstance, SubscriptionSet.Demand) -> Reply
    ) -> Outcome {
        let subscriptions: SubscriptionSet = loop.subscriptions.current(in: image)
        let client: [String: String] = selectors(of: id)
        func reply(for demand: SubscriptionSet.Demand) -> Outcome {
            .reply(respond(instance(id, version: subscriptions.version), demand))
        }
        guard let workers = loop.workers, !subscriptions.isQuick(for: client) else {
            // This comes before any change, because a request that gets no memory is begun again later.
            guard loop.memory.take(forWork: workBytes) else { return .close(.responseSize) }
            return reply(for: subscriptions.demand(of: client))
        }
        let answer: Answer<SubscriptionSet.Demand> = Answer(to: loop)
        workers { answer.give(subscriptions.demand(of: client)) }
        let awaited: AwaitedDemand = AwaitedDemand(answer: answer, workBytes: workBytes)
        let kept: Int = keptBytes + (header.clientID?.utf8.count ?? 0)
        return .wait(
            DelayedWrite(after: awaited, keptByteCount: kept) { demand, _ in reply(for: demand) })
    }

    private func instance(_ id: Uuid, version: Int) -> ClientInstance {
        if let known = connection.instances.first(where: { $0.id == id && $0.version == version }) {
            return known
        }
        let instance = ClientInstance(id, version: version)
        if connection.instances.count == ClientInstance.maxOnConnection {
            connection.instances.removeFirst()
        }
        connection.instances.append(instance)
        return instance
    }

    /// The labels that identify the client at the collector.
    package func telemetryLabels(of id: Uuid) -> [String: String] {
        var labels = selectors(of: id)
        labels["client_id"] = String(
            decoding: (header.clientID ?? "").utf8.prefix(255), as: UTF8.self)
        labels["principal"] = connection.principal.description
        // Not node_id: clients use that for the broker which a data point is about.
        labels["broker_id"] = "\(broker.nodeID)"
        labels["kafka.cluster.id"] = broker.clusterID
        labels["service.name"] = "kafka-client"
        labels["service.instance.id"] = id.description
        return labels
    }

    /// What a subscription can match.
    private func selectors(of id: Uuid) -> [String: String] {
        let isNamed = !connection.clientSoftwareName.isEmpty
        return [
            "client_id": header.clientID ?? "",
            "client_instance_id": id.description,
            "client_software_name": isNamed ? connection.clientSoftwareName : "unknown",
            "client_software_version": isNamed ? connection.clientSoftwareVersion : "unknown",
            "client_source_address": "\(connection.peerAddress.ip)",
            "client_source_port": "\(connection.peerAddress.port)",
        ]
    }
}

/// Waits for a worker to match the subscriptions, and then for memory.
private struct AwaitedDemand: Prerequisite {
    let answer: Answer<SubscriptionSet.Demand>
    let workBytes: Int
    var deadline: Instant = .distantFuture

    var watched: [ObjectIdentifier] { [ObjectIdentifier(answer)] }

    mutating func proceed(in loop: LoopContext) -> SubscriptionSet.Demand? {
        guard let demand = answer.current else { return nil }
        deadline = loop.nextRetry
        return loop.memory.take(forWork: workBytes) ? demand : nil
    }
}
