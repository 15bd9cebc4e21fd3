import Administration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security

/// Copies ACLs and quotas for `strom mirror`, and reports where the new cluster is less protected than the old one.
///
/// Without this, mirrored data could become readable by users whom the old cluster keeps out. ACLs are only added:
/// extra ones in the new cluster are reported, not deleted. An ALLOW that is dormant in the old cluster is so in the new one.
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

        /// A sentence for each way that concerns one of these topics.
        func gaps(of topics: [String]) -> [String] {
            general + MirroredProtections.gaps(allowing: extra, on: topics)
        }
    }

    /// Copies ACLs, and returns where the new cluster's are more open all the same.
    func copyAcls() -> Exposure {
        var extra: [Acl] = []
        let failures: [String] = attempt("ACLs") { () throws(ClientError) in
            let difference = try compareAcls()
            extra = difference.extra.filter { $0.decides(about: .read) }
            for acls in Self.requests(creating: difference.missing) {
                try MirrorSide.new.needing("ALTER on the cluster") { () throws(ClientError) in
                    try target.createAcls(acls)
                }
            }
            return nil
        }
        return Exposure(general: failures, extra: extra)
    }

    /// Copies quotas, and returns a sentence if that fails.
    func copyQuotas() -> [String] {
        attempt("quotas") { () throws(ClientError) in
            for quota in try missingQuotas() {
                try MirrorSide.new.needing("ALTER_CONFIGS on the cluster") {
                    () throws(ClientError) in
                    try target.changeQuotas(
                        of: quota.entity, quota.values.map { ($0.key, $0.value) })
                }
            }
            return nil
        }
    }

    /// Returns a sentence for each way in which the new cluster is more open, in general or for these topics.
    func gaps(of topics: [String]) -> [String] {
        var extra: [Acl] = []
        let lacking =
            attempt("ACLs") { () throws(ClientError) in
                let difference = try compareAcls()
                extra = difference.extra
                return missing(difference.missing.count, "ACL")
            }
            + attempt("quotas") { () throws(ClientError) in
                missing(try missingQuotas().count, "quota")
            } + otherGaps()
        return lacking + Self.gaps(allowing: extra, on: topics)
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
            (try? source.acls(matching: .init())) != nil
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

    /// Returns the ACLs that the new cluster lacks, and the ALLOW entries that only the new cluster has.
    ///
    /// Principals with CLUSTER_ACTION are left out of the extra entries. They are the brokers and the user of this
    /// command, which need permissions of their own in the new cluster.
    private func compareAcls() throws(ClientError) -> (missing: [Acl], extra: [Acl]) {
        guard let originals = try acls(of: source, .old) else { return ([], []) }
        guard let present = try acls(of: target, .new).map(Set.init) else {
            throw .refused(
                .securityDisabled, subject: "the new cluster",
                message: "there is no authorizer, so everybody can read and change everything; "
                    + "set authorizer.class.name on its nodes")
        }
        let allowing = present.filter { $0.permission == .allow }
        let operators = allowing.filter {
            $0.pattern.type == .cluster && $0.decides(about: .clusterAction)
                && $0.principal != Acl.everybody
        }.map(\.principal)
        return (
            originals.filter { !present.contains($0) },
            Array(allowing.subtracting(originals).filter { !operators.contains($0.principal) })
        )
    }

    /// Nil if the cluster has no authorizer.
    private func acls(of client: KafkaClient, _ side: MirrorSide) throws(ClientError) -> [Acl]? {
        // The permission to change them includes the permission to read them.
        let right = side == .old ? "DESCRIBE" : "ALTER"
        do {
            return try side.needing("\(right) on the cluster") { () throws(ClientError) in
                try client.markingDormant(client.acls(matching: .init()))
            }
        } catch {
            guard case .refused(.securityDisabled, _, _) = error else { throw error }
            return nil
        }
    }

    private func missingQuotas() throws(ClientError) -> [EntityQuotas] {
        let originals = try quotas(of: source, .old)
        guard !originals.isEmpty else { return [] }
        let present = try quotas(of: target, .new)
        return originals.filter { quota in
            !present.contains { copy in
                copy.entity.count == quota.entity.count
                    && quota.entity.allSatisfy(copy.entity.contains)
                    && quota.values.allSatisfy { copy.values[$0.key] == $0.value }
            }
        }
    }

    private func quotas(
        of client: KafkaClient, _ side: MirrorSide
    ) throws(ClientError) -> [EntityQuotas] {
        let right = side == .old ? "DESCRIBE_CONFIGS" : "ALTER_CONFIGS"
        return try side.needing("\(right) on the cluster") { () throws(ClientError) in
            try client.quotas(of: [])
        }
    }

    /// Reads `allow.everyone.if.no.acl.found`; nil if the broker does not report it, as Apache Kafka does not.
    private func allowsEveryone(_ client: KafkaClient) -> Bool? {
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
