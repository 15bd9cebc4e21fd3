import Administration
import Commands
import Encoding
import KafkaClient
import KafkaProtocol
import Security
import Syscalls

extension Comparison {
    func compare(acls: [(acl: Acl, source: DocumentValue?)]) throws -> [Difference] {
        var present: Set<Acl> = []
        do throws(ClientError) {
            present = Set(try client.acls(matching: AclFilter()))
        } catch {
            guard acls.isEmpty, case .refused(.securityDisabled, _, _) = error else { throw error }
        }
        let extras: [Acl] =
            findsExtras
            ? present.subtracting(acls.map(\.acl)).filter {
                file.owns(.acl($0))
                    && !($0.pattern.type == .topic && file.excludes($0.pattern.name))
            }.inOrder : []
        // Nodes that are no super users stop without their ACLs, and nobody could add them again.
        func nodes(in acls: [Acl]) -> Set<String> {
            Set(
                acls.filter {
                    $0.pattern.type == .cluster && $0.permission == .allow
                        && [.clusterAction, .all].contains($0.operation)
                }.map(\.principal))
        }
        let endangered: Set<String> = nodes(in: extras).subtracting(nodes(in: acls.map(\.acl)))
        let asker: Asker = Asker(client)
        func reason(toKeep acl: Acl) -> String? {
            guard acl.permission == .allow else { return nil }
            if endangered.contains(acl.principal) {
                return "nodes may log in as \(acl.principal), which has CLUSTER_ACTION"
            }
            let isOwn: Bool =
                acl.principal == asker.principal
                || acl.letsChangeAcls && asker.mayBe(acl.principal)
            return isOwn ? "this command may depend on it" : nil
        }
        return acls.filter { !present.contains($0.acl) }.map { acl, source in
            // Without the DENY, the file's ALLOWs would grant more than it says, so all of the file is refused.
            let locksOut: Bool =
                acl.forbidsChangingAcls && acl.host == Acl.everywhere
                && [asker.principal, Acl.everybody].contains(acl.principal)
            return Difference(
                action: .add, type: "acl", name: "\(acl)", steps: [Step(.addAcl(acl), for: source)],
                objection: locksOut
                    ? "it can lock this command out; first add it with `strom acl add`" : nil)
        }
            + extras.map { acl in
                guard let reason = reason(toKeep: acl) else {
                    return Difference(
                        action: .remove, type: "acl", name: "\(acl)", steps: [Step(.removeAcl(acl))]
                    )
                }
                return Difference(
                    action: .manual, type: "acl", name: "\(acl)",
                    details: [
                        "\(reason); add the ACL to the file, or delete it with strom acl delete"
                    ])
            }
    }

    func compare(quotas: [(quotas: EntityQuotas, source: DocumentValue?)]) throws
        -> [Difference]
    {
        /// An IPv6 address has several spellings.
        func key(_ quotas: EntityQuotas) -> Set<QuotaPart> {
            Set(
                quotas.entity.map { part in
                    part.name.flatMap { part.kind == .ip ? IPAddress($0) : nil }.map {
                        QuotaPart(.ip, "\($0)")
                    } ?? part
                })
        }
        var present: [Set<QuotaPart>: EntityQuotas] = Dictionary(
            try client.quotas(of: []).filter { file.owns(.quota($0.entity)) }.map { (key($0), $0) }
        ) { $1 }
        func difference(_ wanted: EntityQuotas, _ old: [String: Double], _ source: DocumentValue?)
            -> Difference?
        {
            let keys: [String] = Set(wanted.values.keys).union(findsExtras ? Array(old.keys) : [])
                .filter { wanted.values[$0] != old[$0] }.sorted()
            guard !keys.isEmpty else { return nil }
            func text(_ value: Double?) -> String { value.map(QuotaList.number) ?? "(none)" }
            return Difference(
                action: old.isEmpty ? .add : wanted.values.isEmpty ? .remove : .change,
                type: "quota",
                name: wanted.entityName,
                details: keys.map { "\($0): \(text(old[$0])) -> \(text(wanted.values[$0]))" },
                steps: [
                    Step(.limit(wanted.entity, keys.map { ($0, wanted.values[$0]) }), for: source)
                ])
        }
        let declared: [Difference] = quotas.compactMap {
            difference($0, present.removeValue(forKey: key($0))?.values ?? [:], $1)
        }
        return declared
            + present.values.compactMap { difference(EntityQuotas($0.entity, [:]), $0.values, nil) }
            .sorted { $0.name < $1.name }
    }

    private func difference(of user: DeclaredUser, from present: UserPasswords?) -> Difference? {
        guard present == nil || setsPasswords && user.secret != nil else { return nil }
        guard user.secret != nil else {
            return Difference(
                action: .manual, type: "user", name: user.name,
                details: [
                    "the user does not exist, and the file has no password_env or password_file; `\(commandLine("user add", user.name))` asks for a password"
                ])
        }
        let action: Step.Action = .single(.password) { onlyValidates in
            try client.replacePasswords(
                of: present ?? UserPasswords(user.name, [:]), by: try user.password() ?? "",
                for: present?.mechanisms ?? UserPasswords.mechanisms,
                iterations: present?.iterations.values.max()
                    ?? ScramCredential.iterationRange.lowerBound, onlyValidating: onlyValidates)
        }
        return Difference(
            action: present == nil ? .add : .change, type: "user", name: user.name,
            details: present == nil ? [] : ["the password is set again"],
            steps: [Step(action, for: user.source)])
    }

    func compare(users: [DeclaredUser]) throws -> [Difference] {
        let present: [UserPasswords] = try client.users()
        let known: [String: UserPasswords] = Dictionary(present.map { ($0.name, $0) }) { $1 }
        let wanted: Set<String> = Set(users.map(\.name))
        return users.compactMap { difference(of: $0, from: known[$0.name]) }
            + present.filter { deletes && !wanted.contains($0.name) && file.owns(.user($0.name)) }
            .map {
                $0.name == client.user
                    ? Difference(
                        action: .manual, type: "user", name: $0.name,
                        details: [
                            "this command is logged in as that user; add it to the file, or run the command as another"
                        ])
                    : Difference(
                        action: .remove, type: "user", name: $0.name,
                        steps: [Step(.deleteUser($0))])
            }
    }
}
