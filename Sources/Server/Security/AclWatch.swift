import ClusterBroker
import ClusterMetadata
import Configuration
import OAuth
import Security
import Syscalls
import Telemetry

/// Reports ACLs that protect or grant less than they say.
final class AclWatch: Sendable {
    private struct State {
        var hasWarnedOfAuthorizer: Bool = false
        /// The state from which the current alerts were computed.
        var edition: AclTable.Edition?
        var enforcesAllAcls: Bool = false
        var missesGroups: Bool = false
    }

    private let broker: LocalBroker
    private let tokens: TokenVerifiers
    private let log: Log
    private let state: Lock<State> = Lock(State())

    /// The number of ACLs that get an alert of their own; the remaining ones share one alert.
    private static let maxNamed: Int = 10

    init(_ broker: LocalBroker, _ tokens: TokenVerifiers, _ log: Log) {
        self.broker = broker
        self.tokens = tokens
        self.log = log
    }

    func check() {
        let image: MetadataImage = broker.image
        guard broker.configuration.authorization != nil else { return warnOfAuthorizer(in: image) }
        let missesGroups: Bool = tokens.all.values.contains(where: \.missesGroups)
        let hasChanged: Bool = state.withLock { state in
            defer {
                state.missesGroups = missesGroups
                state.edition = image.acls.edition
                state.enforcesAllAcls = image.usesOwnRecords
            }
            return state.edition !== image.acls.edition || state.missesGroups != missesGroups
                || state.enforcesAllAcls != image.usesOwnRecords
        }
        guard hasChanged else { return }
        let alerts: [NodeAlert] =
            Self.alerts(in: image) + alertsOfGroups(in: image, missesGroups: missesGroups)
        broker.alerts.set(alerts, of: .ineffectiveAcl, log: log)
    }

    private static func alerts(in image: MetadataImage) -> [NodeAlert] {
        let acls: [Acl] = image.acls.matching(AclFilter())
            .map { $0.acl.inCluster(enforcingIt: image.usesOwnRecords) }
            .map { $0.knowingInputs { image.mergedTable(of: $0) != nil } }
            .filter { $0.warning != nil }.inOrder
        let named: [NodeAlert] = acls.prefix(maxNamed).compactMap { acl in
            acl.warning.map {
                NodeAlert(
                    .ineffectiveAcl, subject: "\(acl)", problem: "the ACL \(acl) \($0.problem)",
                    advice: $0.advice)
            }
        }
        guard acls.count > maxNamed else { return named }
        return named + [
            NodeAlert(
                .ineffectiveAcl, subject: "others",
                problem: "\(acls.count) ACLs in all do not do what they say",
                advice: "`strom acl list` warns of each.")
        ]
    }

    /// Returns an alert if ACLs name user groups, although this broker assigns no principal to a group.
    private func alertsOfGroups(in image: MetadataImage, missesGroups: Bool) -> [NodeAlert] {
        let settings: BrokerConfiguration = broker.configuration
        guard settings.roles.isBroker,
            missesGroups
                || settings.logins.values.allSatisfy({ $0.bearer?.rules.groupsClaim == nil }),
            image.acls.matching(AclFilter()).contains(where: \.acl.namesGroup)
        else { return [] }
        return [
            NodeAlert(
                .ineffectiveAcl, subject: "groups",
                problem: "the ACLs for groups match nobody at node \(broker.nodeID), "
                    + (missesGroups
                        ? "because no token that a listener has accepted names a group"
                        : "because none of its listeners reads groups from tokens"),
                advice:
                    "Set \(BearerConfiguration.groupsClaim) to the claim with the groups, and restart the node."
            )
        ]
    }

    /// Logs one warning if the cluster has ACLs, which this node ignores.
    ///
    /// It raises no alert, because without an authorizer nobody can delete the ACLs.
    private func warnOfAuthorizer(in image: MetadataImage) {
        guard image.acls.count > 0,
            !state.withLock({ exchange(&$0.hasWarnedOfAuthorizer, with: true) })
        else { return }
        log.warning(
            "the cluster has ACLs, but every client of this node may do everything: "
                + "authorizer.class.name is not set")
    }
}
