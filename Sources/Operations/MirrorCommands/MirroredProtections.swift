import Administration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Mirroring
import Security

/// Copies ACLs and quotas for `strom mirror`, and reports where the new cluster is less protected than the old one.
///
/// Without this, mirrored data could become readable by users whom the old cluster keeps out. ``AclDifference``
/// says which ACLs go. An ALLOW that is dormant in the old cluster is so in the new one.
struct MirroredProtections {
    let source: KafkaClient
    let target: KafkaClient

    private static let allowsEveryone = "allow.everyone.if.no.acl.found"
    /// The ACLs created by one request, well below the 10,000 changes that a controller accepts.
    private static let aclsInRequest = 1000

    /// The ways in which the new cluster lets more clients read a copy than the old one does.
    struct Exposure {
        /// Those that concern all topics.
        var general: [String] = []
        /// The entries that allow reading only in the new cluster.
        var extra: [Acl] = []
        /// A sentence for each permission that the old cluster has revoked, and that holds in the new one.
        var revoked: [String] = []
        /// One for each DENY that it has removed, and that stays.
        var doubts: [String] = []
        var isInterrupted: Bool = false

        /// A sentence for each way that concerns one of these topics.
        func gaps(of topics: [String]) -> [String] {
            general + MirroredProtections.gaps(allowing: extra, on: topics)
        }
    }

    /// The key of the entry that says why the ACLs of a source do not follow it; its value is empty if they do.
    private static func failureKey(_ id: String) -> String { "permissions/\(id)" }

    /// Makes the ACLs follow those of the cluster `id`, and returns where they are more open all the same.
    func copyAcls(from id: String, _ standby: StandbyState, _ fed: FedCopies) -> Exposure {
        var exposure: Exposure = Exposure()
        var known: CopyOrigins = CopyOrigins("acl", of: id, in: standby.entries)
        var gaps: MirrorGaps = MirrorGaps()
        gaps.add(or: "ACLs are not copied") { () throws(ClientError) in
            guard let originals = try acls(of: source, .old) else { return MirrorGaps() }
            let difference: AclDifference = try compare(originals, of: id, known, standby)
            try fed.checkAreClosed()
            exposure.extra = difference.extra.filter { $0.decides(about: .read) }
            exposure.revoked = difference.unremoved.map(\.sentence)
            exposure.doubts = difference.denying.map {
                "the old cluster has removed \($0), which stays in the new one until you delete it"
            }
            try store(known.replace(by: difference.origins.map { ("\($0)", $1) }), standby)
            try MirrorSide.new.needing("ALTER on the cluster") { () throws(ClientError) in
                for acls in Self.requests(creating: difference.missing) {
                    try target.createAcls(acls)
                }
                for acls in Self.requests(creating: difference.removed).reversed() {
                    _ = try target.deleteAcls(matching: acls.map { AclFilter($0) })
                }
            }
            exposure.revoked = difference.revoked.map(\.sentence)
            let removed: Set<Acl> = Set(difference.removed)
            let left: [(acl: Acl, origin: CopyOrigins.Origin)] = difference.origins.filter {
                !removed.contains($0.acl)
            }
            try store(known.replace(by: left.map { ("\($0)", $1) }), standby)
            return MirrorGaps()
        }
        exposure.general = gaps.losses
        let failure: String = String(gaps.losses.joined().prefix(1000))
        // If no ACL of the source is known, none can be given back.
        if !gaps.isInterrupted, failure.isEmpty || !known.isEmpty,
            standby.entries[Self.failureKey(id)] != failure
        {
            gaps.add(or: "ACLs") { () throws(ClientError) in
                try store([Self.failureKey(id): failure], standby)
                return MirrorGaps()
            }
        }
        exposure.isInterrupted = gaps.isInterrupted
        return exposure
    }

    /// Makes the quotas follow those of the cluster `id`.
    func copyQuotas(from id: String, _ standby: StandbyState, _ fed: FedCopies) -> MirrorGaps {
        var gaps: MirrorGaps = MirrorGaps()
        var known: CopyOrigins = CopyOrigins("quota", of: id, in: standby.entries)
        gaps.add(or: "quotas are not copied") { () throws(ClientError) in
            let quotas: MirroredQuotas = try MirroredQuotas(
                source: source, target: target, hadAny: !known.isEmpty)
            try fed.checkAreClosed()
            return try quotas.follow(known) { origins throws(ClientError) in
                try store(known.replace(by: origins), standby)
            }
        }
        return gaps
    }

    /// Records the ACLs and quotas that the source has now as copied from it, as when a primary becomes its standby.
    func adopt() throws(ClientError) {
        let id: String = try source.clusterID()
        let entries: [String: String] = try target.mirrorEntries()
        let texts: [String: [String]] = [
            "acl": try acls(of: source, .old)?.map(\.description) ?? [],
            "quota": try MirroredQuotas(source: source, target: target).texts,
        ]
        for (kind, texts) in texts {
            var known: CopyOrigins = CopyOrigins(kind, of: id, in: entries)
            try target.store(known.replace(by: texts.map { ($0, .init(isCopied: true)) }))
        }
        try target.store([Self.failureKey(id): nil, StandbyState.failoverKey(id): nil])
    }

    private func store(_ changes: MirrorCheckpoints.Changes, _ standby: StandbyState)
        throws(ClientError)
    {
        guard standby.storesEntries else { return }
        try target.store(changes)
    }

    /// Returns a sentence for each way in which the new cluster is more open, in general or for these topics.
    ///
    /// Those for permissions that the old cluster has revoked are in `revoked`, which is nil if its ACLs cannot be read.
    func gaps(of topics: [String], _ standby: StandbyState) -> (
        others: [String], revoked: [String]?
    ) {
        var difference: AclDifference?
        let lacking =
            attempt("ACLs") { () throws(ClientError) in
                guard let originals = try acls(of: source, .old) else { return nil }
                let id: String = try source.clusterID()
                difference = try compare(
                    originals, of: id, CopyOrigins("acl", of: id, in: standby.entries), standby)
                return missing(
                    difference?.missing.filter { $0.permission == .allow }.count ?? 0, "ACL")
            }
            + attempt("quotas") { () throws(ClientError) in
                missing(try MirroredQuotas(source: source, target: target).missingCount, "quota")
            } + otherGaps()
        return (
            lacking + Self.gaps(allowing: difference?.extra ?? [], on: topics),
            difference.map { difference in
                difference.unremoved.map(\.sentence)
                    + difference.missing.filter { $0.permission == .deny }.map {
                        "the ACL \($0) of the old cluster is not copied"
                    }
            }
        )
    }

    /// Returns a sentence for each permission that the cluster `id` has revoked, from what its mirror has stored.
    static func revoked(by id: String, in target: KafkaClient, _ standby: StandbyState) -> [String]
    {
        let known: CopyOrigins = CopyOrigins("acl", of: id, in: standby.entries)
        let failure: [String] = [standby.entries[failureKey(id)] ?? ""].filter { !$0.isEmpty }.map {
            "the old cluster may have revoked permissions, since \($0)"
        }
        guard known.hasRevoked else { return failure }
        let own: MirroredProtections = MirroredProtections(source: target, target: target)
        return failure
            + MirrorSide.gaps(or: "the old cluster has revoked permissions") {
                () throws(ClientError) in
                let present: [Acl] = try own.acls(of: target, .new) ?? []
                var around: AclDifference.Surroundings = surroundings(of: id, standby)
                around.allowsEveryone.new = own.allowsEveryone(target) != false
                return AclDifference(
                    originals: present.filter { known["\($0)"]?.isRevoked != true },
                    present: present,
                    known, around
                ).unremoved.map(\.sentence)
            }
    }

    /// A sentence if some of the ACLs that only the new cluster has concern these topics.
    private static func gaps(allowing acls: [Acl], on topics: [String]) -> [String] {
        let extra: [Acl] = acls.filter {
            $0.pattern.type == .topic && topics.contains(where: $0.pattern.matches)
        }
        guard let first = extra.inOrder.first else { return [] }
        return [
            "the new cluster allows what the old one does not, by \(Count.of(extra.count, "ACL")) "
                + "such as \(first); `strom acl delete` removes them"
        ]
    }

    /// Reports the gaps that copying cannot close: no login, no TLS, or access for everyone where no ACL exists.
    func otherGaps() -> [String] {
        var gaps: [String] = []
        if source.logsIn, !target.logsIn {
            gaps.append("the old cluster is reached with authentication, and the new one without")
        }
        if source.usesTLS, !target.usesTLS {
            gaps.append("the old cluster is reached with TLS, and the new one without")
        }
        if allowsEveryone(target) == true, allowsEveryone(source) != true,
            (try? acls(of: source, .old)) != nil
        {
            gaps.append(
                "the new cluster has \(Self.allowsEveryone)=true, so what has no ACL is open to everybody there"
            )
        }
        return gaps
    }

    /// Splits ACLs into groups, one for each CreateAcls request.
    ///
    /// DENY entries come first, so that an interrupted copy admits nobody whom the old cluster keeps out.
    static func requests(creating acls: [Acl]) -> [[Acl]] {
        [Acl.Permission.deny, .allow].flatMap { permission in
            let acls = acls.filter { $0.permission == permission }
            return stride(from: 0, to: acls.count, by: aclsInRequest).map {
                Array(acls[$0...].prefix(aclsInRequest))
            }
        }
    }

    private func compare(
        _ originals: [Acl], of id: String, _ known: CopyOrigins, _ standby: StandbyState
    )
        throws(ClientError) -> AclDifference
    {
        guard let present = try acls(of: target, .new) else {
            throw .refused(
                .securityDisabled, subject: "the new cluster",
                message: "there is no authorizer, so everybody can read and change everything; "
                    + "set authorizer.class.name on its nodes")
        }
        var around: AclDifference.Surroundings = Self.surroundings(of: id, standby)
        around.hasPolicies = source.usesIam
        if !Set(present).isSubset(of: originals), allowsEveryone(target) != false {
            around.allowsEveryone = (true, allowsEveryone(source) == true)
        }
        if standby.storesEntries, standby.entries[Self.failureKey(id)] == nil,
            !around.copies.isEmpty
        {
            around.predatesOrigins = try source.topicsByName().keys.contains {
                standby.copies[$0] != nil && standby.entry(of: $0)?.source.id ?? id == id
            }
        }
        return AclDifference(originals: originals, present: present, known, around)
    }

    private static func surroundings(of id: String, _ standby: StandbyState)
        -> AclDifference.Surroundings
    {
        AclDifference.Surroundings(
            copies: standby.copies.keys.filter { standby.entry(of: $0)?.source.id ?? id == id },
            open: standby.topics.keys.filter { standby.copies[$0] == nil })
    }

    /// Nil if the cluster has no authorizer.
    ///
    /// IAM is one, also in MSK Serverless, which answers no requests about ACLs.
    private func acls(of client: KafkaClient, _ side: MirrorSide) throws(ClientError) -> [Acl]? {
        // The permission to change them includes the permission to read them.
        let right = side == .old ? "DESCRIBE" : "ALTER"
        do {
            return try side.needing("\(right) on the cluster") { () throws(ClientError) in
                try client.markingDormant(client.acls(matching: .init()))
            }
        } catch {
            switch error {
            case .refused(.securityDisabled, _, _): return client.usesIam ? [] : nil
            case .notSupported where client.usesIam: return []
            default: throw error
            }
        }
    }

    /// Reads `allow.everyone.if.no.acl.found`; nil if the broker does not report it, as Apache Kafka does not.
    private func allowsEveryone(_ client: KafkaClient) -> Bool? {
        // The setting does not concern the identities of IAM.
        guard !client.usesIam else { return false }
        guard let broker = try? client.metadata(of: []).brokers.first?.nodeId else { return nil }
        let configs = try? client.configs(of: .broker(broker), keys: [Self.allowsEveryone])
        return configs?.first?.value.map { $0.lowercased() == "true" }
    }

    private func missing(_ count: Int, _ noun: String) -> String? {
        count == 0
            ? nil
            : "\(Count.of(count, noun)) of the old cluster \(count == 1 ? "is" : "are") not copied"
    }

    private func attempt(_ subject: String, _ body: () throws(ClientError) -> String?) -> [String] {
        MirrorSide.gaps(or: "\(subject) are not copied") { () throws(ClientError) in
            try body().map { [$0] } ?? []
        }
    }
}
