import Administration
import Encoding
import Security

/// Decides how the ACLs of the new cluster follow those of one source.
///
/// An ACL that the source has removed goes only if the mirror has copied it, and nothing here may depend on it.
/// Otherwise it stays, and is *revoked* if it lets somebody do more than the source does.
struct AclDifference {
    /// What the decisions depend on, beside the ACLs.
    struct Surroundings {
        /// The closed copies of this source's topics.
        var copies: [String] = []
        /// The topics that clients can write to.
        var open: [String] = []
        /// Whether what has no ACL is open to everybody, in the new cluster and in the source.
        var allowsEveryone: (new: Bool, old: Bool) = (false, false)
        /// Whether the copies are older than the origins, so that any ACL may have come from the source.
        var predatesOrigins: Bool = false
        /// Whether the source decides by IAM's policies, for which an ALLOW that names its principal may stand.
        var hasPolicies: Bool = false
    }

    /// An ALLOW that the source has removed, and the new cluster has.
    struct Revoked: Equatable {
        let acl: Acl
        /// Whether deleting it would open its resource to everybody.
        let isLast: Bool

        /// Names it, and the command that takes the permission back.
        var sentence: String {
            let pattern: ResourcePattern = acl.pattern
            let option: String = isLast ? "deny" : "allow"
            let resource: String =
                switch pattern.type {
                case .topic: "topic"
                case .group: "group"
                case .cluster: "cluster"
                case .transactionalID: "transactional-id"
                case .delegationToken: "delegation-token"
                case .user: "user-principal"
                }
            let words: [String?] = [
                "strom acl", isLast ? "add" : "delete", "--\(option) \(acl.principal.shellWord)",
                acl.host == Acl.everywhere ? nil : "--\(option)-host \(acl.host.shellWord)",
                "--operation \("\(acl.operation)".lowercased())",
                pattern.type == .cluster ? "--cluster" : "--\(resource)=\(pattern.name.shellWord)",
                pattern.kind == .prefixed ? "--pattern prefixed" : nil,
            ]
            return "the old cluster has revoked \(acl), which still holds in the new one; "
                + "`\(words.compactMap { $0 }.joined(separator: " "))` takes it back"
        }
    }

    /// Those that the new cluster lacks.
    let missing: [Acl]
    /// Those that are to be deleted from it.
    private(set) var removed: [Acl] = []
    /// Those that stay although they allow more than the source does.
    private(set) var revoked: [Revoked] = []
    /// The DENY entries that stay although the source has removed them.
    private(set) var denying: [Acl] = []
    /// The ALLOW entries that the new cluster has of its own.
    ///
    /// Principals with CLUSTER_ACTION are left out. They are the brokers and the user of the mirror, which need
    /// permissions of their own there.
    private(set) var extra: [Acl] = []
    /// What is to be stored before any ACL changes.
    private(set) var origins: [(acl: Acl, origin: CopyOrigins.Origin)] = []

    init(originals: [Acl], present: [Acl], _ known: CopyOrigins, _ around: Surroundings) {
        let held: Set<Acl> = Set(present)
        missing = originals.filter { !held.contains($0) }
        origins = originals.map {
            ($0, known.origin(ofOriginal: "\($0)", isPresent: held.contains($0)))
        }
        let operators: Set<String> = Set(
            present.filter {
                $0.permission == .allow && $0.pattern.type == .cluster
                    && $0.decides(about: .clusterAction) && $0.principal != Acl.everybody
            }.map(\.principal))
        var gone: [(acl: Acl, origin: CopyOrigins.Origin, topics: [ResourcePattern])] = []
        for acl in held.subtracting(originals).inOrder {
            let isOwn: Bool = acl.permission == .deny || operators.contains(acl.principal)
            if let origin = known["\(acl)"] {
                gone.append((acl, origin, Self.topics(of: acl, among: present)))
            } else if around.predatesOrigins, !isOwn {
                gone.append((acl, .init(isCopied: false), Self.topics(of: acl, among: present)))
            } else if !isOwn, !around.hasPolicies || acl.principal == Acl.everybody {
                extra.append(acl)
            }
        }
        func matches(_ patterns: [ResourcePattern], _ topics: [String]) -> Bool {
            patterns.contains { topics.contains(where: $0.matches) }
        }
        let free: Set<Acl> = Set(
            gone.filter { acl, origin, topics in
                origin.isCopied && !known.isShared("\(acl)") && !operators.contains(acl.principal)
                    && !matches(topics, around.open)
            }.map(\.acl))
        let staying: Set<Acl> = held.union(originals).subtracting(free)
        let lasting: Set<Acl> = staying.subtracting(gone.map(\.acl))
        for (acl, var origin, topics) in gone {
            let opens: Bool = around.allowsEveryone.new
            let goes: Bool = free.contains(acl) && (!opens || Self.covers(staying, acl.pattern))
            let isLast: Bool = opens && !Self.covers(lasting, acl.pattern)
            // The permission belongs to the topics that have moved here, or to another source.
            let hasMoved: Bool = matches(topics, around.open) && !matches(topics, around.copies)
            let isOthers: Bool =
                known.isShared("\(acl)")
                && !(acl.pattern.type == .topic && matches(topics, around.copies))
            let denial: Acl = Acl(
                acl.pattern, principal: acl.principal, host: acl.host, acl.operation, .deny)
            origin.isRevoked =
                acl.permission == .allow && !hasMoved && !isOthers && !staying.contains(denial)
                && !(isLast && around.allowsEveryone.old)
            if goes {
                removed.append(acl)
            } else if origin.isRevoked {
                revoked.append(Revoked(acl: acl, isLast: isLast))
            } else if acl.permission == .deny, !hasMoved, !isOthers {
                denying.append(acl)
            }
            if goes || !isOthers { origins.append((acl, origin)) }
        }
    }

    /// The revoked ones while nothing is deleted, as when the copies are opened now.
    var unremoved: [Revoked] {
        let going: Set<Acl> = Set(removed)
        return revoked
            + origins.filter { $1.isRevoked && going.contains($0) }.map {
                Revoked(acl: $0.acl, isLast: false)
            }
    }

    /// The topics that an ACL serves; for a group or a transactional id, those that its principal may use.
    private static func topics(of acl: Acl, among all: [Acl]) -> [ResourcePattern] {
        switch acl.pattern.type {
        case .topic: [acl.pattern]
        case .group, .transactionalID:
            all.filter {
                $0.pattern.type == .topic && $0.permission == .allow
                    && $0.principal == acl.principal
            }.map(\.pattern)
        default: []
        }
    }

    /// Whether one of the ACLs applies to every resource that a pattern does.
    private static func covers(_ acls: Set<Acl>, _ pattern: ResourcePattern) -> Bool {
        let isName: Bool = pattern.kind == .literal && pattern.name != ResourcePattern.wildcard
        return acls.contains { acl in
            acl.pattern.type == pattern.type && acl.pattern.matches(pattern.name)
                && (isName || acl.pattern.kind == pattern.kind
                    || acl.pattern == ResourcePattern(pattern.type, ResourcePattern.wildcard))
        }
    }
}
