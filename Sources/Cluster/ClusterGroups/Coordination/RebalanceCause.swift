import Telemetry

/// Why a group rebalances, and the member that has caused it.
package struct RebalanceCause: Sendable, Equatable {
    /// What has happened; the raw values are labels of a metric, and appear in JSON.
    package enum Kind: String, Sendable {
        case joined
        case left
        case sessionExpired = "session-expired"
        case rebalanceTimeout = "rebalance-timeout"
        case syncTimeout = "sync-timeout"
        case subscriptionChanged = "subscription-changed"
        case metadataChanged = "metadata-changed"
        case leaderRejoined = "leader-rejoined"
        case restarted
        case topicsChanged = "topics-changed"
        case partitionsReady = "partitions-ready"
        case settingsChanged = "settings-changed"
        case protocolChanged = "protocol-changed"
        case noLeader = "no-leader"

        /// The reason as a sentence for people.
        package var explanation: String {
            switch self {
            case .joined: "the member has joined"
            case .left: "the member has left"
            case .sessionExpired: "the member sent no heartbeat within its session timeout"
            case .rebalanceTimeout:
                "the member did not rejoin or give up partitions within its rebalance timeout"
            case .syncTimeout: "the member did not ask for its assignment in time"
            case .subscriptionChanged: "the member has changed its subscription"
            case .metadataChanged: "the member has rejoined with other metadata"
            case .leaderRejoined: "the leader has rejoined"
            case .restarted: "a static member has come back"
            case .topicsChanged:
                "a subscribed topic was created, deleted or given partitions, or its ACLs have changed"
            case .partitionsReady: "the state of new partitions is stored"
            case .settingsChanged: "the number of standby replicas has changed"
            case .protocolChanged: "the group has gone back to the classic protocol"
            case .noLeader: "the group was loaded without a leader"
            }
        }
    }

    /// The names of a member.
    package struct Member: Sendable, Equatable {
        package let id: String
        package let instanceID: String?
        package let clientID: String
        package let clientHost: String

        init(id: String, instanceID: String?, clientID: String, clientHost: String) {
            self.id = id.shortened
            self.instanceID = instanceID?.shortened
            self.clientID = clientID.shortened
            self.clientHost = clientHost
        }
    }

    package let kind: Kind
    package let member: Member?
    /// What the member's client gave as its reason (KIP-800).
    package let reason: String?
    /// False if it only adds to a rebalance that another cause has begun.
    var beginsRebalance: Bool = true

    init(_ kind: Kind, by member: Member? = nil, reason: String? = nil) {
        self.kind = kind
        self.member = member
        self.reason = reason.flatMap { $0.isEmpty ? nil : $0.shortened }
    }

    /// Its estimated size in memory, in bytes.
    var byteCount: Int {
        [member?.id, member?.instanceID, member?.clientID, member?.clientHost, reason]
            .reduce(112) { $0 + ($1?.keptByteCount ?? 0) }
    }

    func write(to log: Log, for groupID: String) {
        let message: String =
            (beginsRebalance ? "a group rebalances" : "a rebalance loses a member")
            + ", because \(kind.explanation)"
        guard let member else {
            return log.info(message, ["group": groupID, "cause": kind.rawValue])
        }
        log.info(
            message,
            [
                "group": groupID, "cause": kind.rawValue, "member": member.id,
                "instance": member.instanceID ?? "-", "client": member.clientID,
                "host": member.clientHost, "reason": reason ?? "-",
            ])
    }
}

extension String {
    /// The first 255 bytes, which is Kafka's limit for a reason; a client can send 32 KiB in each name.
    fileprivate var shortened: String {
        utf8.count <= 255 ? self : String(decoding: utf8.prefix(255), as: UTF8.self)
    }
}

extension ClassicGroup.Member {
    var names: RebalanceCause.Member {
        .init(id: id, instanceID: instanceID, clientID: clientID, clientHost: clientHost)
    }
}

extension ConsumerGroup.Member {
    var names: RebalanceCause.Member {
        .init(id: id, instanceID: instanceID, clientID: clientID, clientHost: clientHost)
    }
}
