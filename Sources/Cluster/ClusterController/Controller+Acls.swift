import Bytes
package import ClusterMetadata
import KafkaMessages
package import Security
package import Syscalls

extension Controller {
    /// Creates ACLs, each on its own; one that exists already is no error, and is dormant no more.
    ///
    /// - Returns: for each ACL why it was not created, or nil.
    package func createAcls(
        _ acls: [Acl], now: Timestamp
    ) throws(ClusterError) -> Decision<[ClusterError?]> {
        try decide(now: now) { draft in
            var budget: AclSearchBudget = AclSearchBudget(draft.image.acls)
            return acls.map { acl in
                do throws(ClusterError) {
                    try draft.create(acl, &budget)
                    return nil
                } catch {
                    return error
                }
            }
        }
    }

    /// Deletes the ACLs that each filter matches.
    ///
    /// - Returns: for each filter the ACLs that it matched. One that several filters match is in the list of each.
    package func deleteAcls(
        _ filters: [AclFilter], now: Timestamp
    ) throws(ClusterError) -> Decision<[[Acl]]> {
        let decision: Decision<Result<[[Acl]], ClusterError>> = try decide(now: now) { draft in
            Result { () throws(ClusterError) in try draft.deleteAcls(filters) }
        }
        return Decision(value: try decision.value.get(), offset: decision.offset)
    }
}

/// Limits how often one request compares a filter with an ACL, because that is the product of their numbers.
private struct AclSearchBudget {
    private var comparisons: Int

    /// However many ACLs there are, a request may search all of them ten times.
    init(_ table: AclTable) { comparisons = max(1_000_000, 10 * table.count) }

    mutating func take(for filter: AclFilter, in table: AclTable) throws(ClusterError) {
        comparisons -= table.candidateCount(of: filter)
        guard comparisons >= 0 else {
            throw .policyViolation(
                "The request searches too many ACLs. Send fewer ACLs or filters at a time.")
        }
    }
}

/// The maximum number of ACLs in one response, which lists an ACL once for each filter that matches it.
private let maxNamed = 10 * Draft.recordLimit

extension Draft {
    fileprivate mutating func deleteAcls(_ filters: [AclFilter]) throws(ClusterError) -> [[Acl]] {
        var budget: AclSearchBudget = AclSearchBudget(image.acls)
        for filter in filters { try budget.take(for: filter, in: image.acls) }
        let tooMany: ClusterError = .invalidRequest(
            "Cannot remove more than \(Self.recordLimit) acls in a single delete operation.")
        var found: [[(id: Uuid, acl: Acl)]] = []
        var count: Int = 0
        for filter in filters {
            found.append(image.acls.matching(filter))
            count += found.last?.count ?? 0
            guard count <= maxNamed else { throw tooMany }
        }
        let ids: Set<Uuid> = Set(found.joined().map(\.id))
        guard ids.count <= room else { throw tooMany }
        for id in ids.sorted() {
            let record: RemoveAccessControlEntryRecord = .init(id: id)
            add(.removeAccessControlEntry(record))
        }
        return found.map { $0.map(\.acl) }
    }

    fileprivate mutating func create(_ acl: Acl, _ budget: inout AclSearchBudget)
        throws(ClusterError)
    {
        try acl.check()
        let acl: Acl = acl.inCluster(
            at: image.clusterVersion, metadataVersion: image.metadataVersion)
        try budget.take(for: AclFilter(acl), in: image.acls)
        let known: (id: Uuid, acl: Acl)? = image.acls.matching(AclFilter(acl)).first
        guard known == nil || known?.acl.isDormant == true && !acl.isDormant else { return }
        guard room > 0 else { throw .tooManyChanges }
        if known == nil { try checkRoom(for: acl.byteCount, isNew: true) }
        add(.accessControlEntry(AccessControlEntryRecord(acl, id: known?.id ?? newAclID())))
    }

    private mutating func newAclID() -> Uuid {
        while true {
            let id = Uuid.random(using: &random)
            if image.acls[id] == nil { return id }
        }
    }
}

extension Acl {
    /// Refuses what could never apply to anything.
    fileprivate func check() throws(ClusterError) {
        guard !pattern.name.isEmpty else { throw .invalidRequest("Invalid empty resource name") }
        guard pattern.type != .cluster || pattern.name == ResourceType.clusterName else {
            throw .invalidRequest(
                "The only valid name for the CLUSTER resource is \(ResourceType.clusterName)")
        }
        guard Principal(principal) != nil else {
            throw .invalidRequest(
                "Could not parse principal from `\(principal)`. It must be like User:alice")
        }
    }
}
