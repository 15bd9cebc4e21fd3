package import ClusterMetadata
package import Configuration
package import Security
import Syscalls
package import Telemetry

/// Decides by the ACLs what clients may do, and caches the decisions.
///
/// A producer needs the same decision thousands of times a second. Each thread has its own authorizer, so the cache
/// needs no lock. It is cleared when an ACL changes.
package final class Authorizer {
    private let configuration: AuthorizationConfiguration
    /// Where refusals and changes are logged; several authorizers may share one.
    package var audit: AuditLog
    /// The state of the ACLs for which the decisions hold.
    private var edition: AclTable.Edition?
    private var decisions: [CacheKey: Bool] = [:]
    /// The number that stands for each subject in cache keys; numbers are never reused.
    private var numbers: [AclSubject: Int64] = [:]
    private var nextNumber: Int64 = 0

    private struct CacheKey: Hashable {
        let subject: Int64
        let permission: RequiredPermission
        /// Nil for any resource of the type.
        let name: String?
    }

    /// A requester, as the authorizer knows it.
    struct Identity {
        /// The state of the ACLs for which the subject holds.
        let edition: AclTable.Edition
        let subject: AclSubject
        let number: Int64
        let isSuperUser: Bool
    }

    /// The most decisions, and the most subjects, in the cache; it needs a bound because clients choose the names.
    private static let maxKept = 4096
    /// Decisions about longer names are not cached; every valid topic name fits.
    private static let maxNameBytes = 255

    package init(_ configuration: AuthorizationConfiguration, _ log: Log) {
        self.configuration = configuration
        audit = AuditLog(log)
    }

    /// Whether a client may do something with a resource.
    package func allows(
        _ permission: RequiredPermission, _ name: String, to client: inout Requester,
        by acls: AclTable
    ) -> Bool {
        decide(permission, name, &client, acls) { $0.allows(permission, name) }
    }

    /// Whether a client may do something with any resource of the type.
    package func allowsAny(
        _ permission: RequiredPermission, to client: inout Requester, by acls: AclTable
    ) -> Bool {
        decide(permission, nil, &client, acls) { $0.allowsAny(permission) }
    }

    /// What a client may do; nil for a super user.
    package func rule(for client: inout Requester, by acls: AclTable) -> AccessRule? {
        let identity = identity(of: &client, by: acls)
        return identity.isSuperUser ? nil : rule(for: identity.subject, by: acls)
    }

    private func rule(for subject: AclSubject, by acls: AclTable) -> AccessRule {
        AccessRule(
            acls: acls, subject: subject,
            isOpenWithoutAcl: configuration.allowsEveryoneWithoutAcl)
    }

    private func decide(
        _ permission: RequiredPermission, _ name: String?, _ client: inout Requester,
        _ acls: AclTable,
        _ ask: (AccessRule) -> Bool
    ) -> Bool {
        let identity = identity(of: &client, by: acls)
        guard !identity.isSuperUser else { return true }
        if edition !== acls.edition {
            edition = acls.edition
            decisions.removeAll(keepingCapacity: true)
        }
        let question = CacheKey(subject: identity.number, permission: permission, name: name)
        if let decision = decisions[question] { return decision }
        let decision = ask(rule(for: identity.subject, by: acls))
        // User resources are not cached: names that are equal as `String`s can differ in their bytes and their ACLs.
        guard permission.type != .user, (name?.utf8.count ?? 0) <= Self.maxNameBytes else {
            return decision
        }
        if decisions.count >= Self.maxKept { decisions.removeAll(keepingCapacity: true) }
        decisions[question] = decision
        return decision
    }

    /// Finds the client's number, which other connections of the same user from the same address share.
    private func identity(of client: inout Requester, by acls: AclTable) -> Identity {
        if let known = client.identity, known.edition === acls.edition { return known }
        let subject = acls.subject(client.principal, in: IPNetwork(client.address))
        var number = numbers[subject]
        if number == nil {
            if numbers.count >= Self.maxKept { numbers.removeAll(keepingCapacity: true) }
            number = nextNumber
            numbers[subject] = nextNumber
            nextNumber += 1
        }
        let identity = Identity(
            edition: acls.edition, subject: subject, number: number ?? 0,
            isSuperUser: configuration.superUsers.contains(ExactName(subject.principal)))
        client.identity = identity
        return identity
    }
}
