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
            acls.map { acl in
                do throws(ClusterError) {
                    try draft.create(acl)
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
        let decision = try decide(now: now) { draft in
            var found: [[(id: Uuid, acl: Acl)]] = []
            var count = 0
            for filter in filters {
                found.append(draft.image.acls.matching(filter))
                count += found.last?.count ?? 0
                guard count <= maxNamed else { return [[Acl]]?.none }
            }
            let ids = Set(found.joined().map(\.id))
            guard ids.count <= draft.room else { return nil }
            for id in ids.sorted() {
                let record: RemoveAccessControlEntryRecord = .init(id: id)
                draft.add(.removeAccessControlEntry(record))
            }
            return found.map { $0.map(\.acl) }
        }
        guard let value = decision.value else {
            throw .invalidRequest(
                "Cannot remove more than \(Draft.recordLimit) acls in a single delete operation.")
        }
        return Decision(value: value, offset: decision.offset)
    }
}

/// The maximum number of ACLs in one response, which lists an ACL once for each filter that matches it.
private let maxNamed = 10 * Draft.recordLimit

extension Draft {
    fileprivate mutating func create(_ acl: Acl) throws(ClusterError) {
        try acl.check()
        let acl: Acl = acl.inCluster(
            at: image.clusterVersion, metadataVersion: image.metadataVersion)
        let known: (id: Uuid, acl: Acl)? = image.acls.matching(AclFilter(acl)).first
        guard known == nil || known?.acl.isDormant == true && !acl.isDormant else { return }
        guard room > 0 else {
            throw .policyViolation("Excessively large number of changes per request.")
        }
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
