import ClusterBroker
import ClusterMetadata
import Configuration
import OAuth
import Security
import Syscalls
import Telemetry

/// Reports ACLs that protect or grant less than they say.
///
/// One that protects less fails the check of health, and the others are suggestions.
final class AclWatch: Sendable {
    private struct State {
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
            broker.configuration.authorization == nil
            ? Self.alertsWithoutAuthorizer(in: image)
            : Self.alerts(in: image) + alertsOfGroups(in: image, missesGroups: missesGroups)
        broker.alerts.set(alerts, owner: self, log: log)
    }

    private static func alerts(in image: MetadataImage) -> [NodeAlert] {
        let acls: [Acl] = image.acls.matching(AclFilter())
            .map {
                $0.acl.inCluster(at: image.clusterVersion, metadataVersion: image.metadataVersion)
            }
            .map { $0.knowingInputs { image.mergedTable(of: $0) != nil } }
            .filter { $0.warning != nil }.inOrder
            .sorted { $0.deniesTooLittle && !$1.deniesTooLittle }
        let named: [NodeAlert] = acls.prefix(maxNamed).compactMap { acl in
            acl.warning.map {
                NodeAlert(
                    acl.deniesTooLittle ? .unusedSetting : .ineffectiveAcl, subject: "\(acl)",
                    problem: "the ACL \(acl) \($0.problem)",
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
            case let acls = image.acls.matching(AclFilter()).filter(\.acl.namesGroup), !acls.isEmpty
        else { return [] }
        let denies: Bool = acls.contains { $0.acl.permission != .allow }
        return [
            NodeAlert(
                denies ? .unusedSetting : .ineffectiveAcl, subject: "groups",
                problem: "the ACLs for groups match nobody at node \(broker.nodeID), "
                    + (missesGroups
                        ? "because no token that a listener has accepted names a group"
                        : "because none of its listeners reads groups from tokens"),
                advice:
                    "Set \(BearerConfiguration.groupsClaim) to the claim with the groups, and restart the node."
            )
        ]
    }

    private static func alertsWithoutAuthorizer(in image: MetadataImage) -> [NodeAlert] {
        guard image.acls.count > 0 else { return [] }
        return [
            NodeAlert(
                .unusedSetting, subject: "ACLs",
                problem: "the cluster has ACLs, but every client of this node may do everything",
                advice:
                    "Set authorizer.class.name, and restart the node. To run without it, delete the ACLs while it is set."
            )
        ]
    }
}

extension Acl {
    /// Whether an ACL with a warning lets somebody in; a DENY for the input of a merged table denies more than it says.
    fileprivate var deniesTooLittle: Bool { permission != .allow && !isOfMergeInput }
}
