import Administration
internal import ArgumentParser
import Commands
import KafkaClient
import KafkaProtocol
import Security

/// `strom acl delete`.
struct AclDelete: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete",
        abstract: "Delete ACLs.",
        discussion: """
            With --allow or --deny the command deletes the ACLs that `strom acl add` creates
            from the same options. Otherwise it deletes all ACLs of the resources or users.

            A script needs --yes to delete a DENY that --deny does not name, to open a
            resource to everybody, and to delete its own user's ALTER on the cluster.

            EXAMPLES
              strom acl delete --allow alice --producer --topic orders
              strom acl delete --topic orders
              strom acl delete --principal alice
            """)

    @OptionGroup var entries: AclEntries

    @OptionGroup var resources: AclResources

    @Option(
        help: ArgumentHelp("All ACLs of this user; can be repeated.", valueName: "principal"))
    var principal: [AclPrincipal] = []

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard try !filters().isEmpty else {
            throw ValidationError(
                "Name a resource, such as --topic NAME, or a user with --principal.")
        }
        guard principal.isEmpty || !entries.areAny else {
            throw ValidationError("--principal cannot be used with --allow or --deny.")
        }
    }

    func run() throws {
        try options.announceCluster()
        let client: KafkaClient = try options.client()
        if dryRun.isOn { try client.require(onCluster: .alter) }
        let found: [Acl]? = try matching(by: client)
        try confirm(found, client)
        if dryRun.isOn, found?.isEmpty == false { Notice.print("these ACLs would be deleted") }
        // An answer covers only the ACLs that were shown. A script's filters also reach those that its broker has yet to learn.
        let wanted: [AclFilter] =
            try (consent.asksTerminal ? found : nil)?.map(AclFilter.init) ?? filters()
        let deleted: [Acl] =
            try dryRun.isOn || wanted.isEmpty ? found ?? [] : client.deleteAcls(matching: wanted)
        if !dryRun.isOn { TestingBrokers.awaitMetadata(client) }
        guard !deleted.isEmpty || options.json else {
            return try Output.print(["nothing to do: no ACL matches"])
        }
        try AclList.print(deleted, asJSON: options.json)
    }

    private func confirm(_ found: [Acl]?, _ client: KafkaClient) throws {
        guard let found else {
            if !KafkaTool.isCalled {
                Notice.print(
                    "without DESCRIBE on the cluster, the command cannot tell what it would revoke or open"
                )
            }
            return try consent.obtain(dryRun) { [Loss(.permission, of: "every ACL that matches")] }
        }
        try consent.obtain(for: found.map { .removeAcl($0) }, by: client, dryRun) { loss in
            if case .denial = loss.cause { entries.areAny } else { false }
        }
    }

    /// Nil for a user who may not list ACLs.
    private func matching(by client: KafkaClient) throws -> [Acl]? {
        do {
            return Set(try filters().flatMap(client.acls)).inOrder
        } catch ClientError.refused(.clusterAuthorizationFailed, _, _) where !dryRun.isOn {
            return nil
        }
    }

    /// What is deleted.
    func filters() throws -> [AclFilter] {
        guard !entries.areAny else { return try exactFilters() }
        guard !principal.isEmpty else { return resources.filters }
        let filters = resources.filters.isEmpty ? [AclFilter()] : resources.filters
        return filters.flatMap { filter in
            principal.map { principal in
                var filter = filter
                filter.principal = principal.text
                return filter
            }
        }
    }

    /// Filters for the ACLs that are spelled out, on the resources that the pattern matches.
    private func exactFilters() throws -> [AclFilter] {
        var literal = resources
        literal.pattern = .literal
        return try entries.acls(for: literal).map { acl in
            var filter = AclFilter(acl)
            if acl.pattern.type != .cluster { filter.kind = resources.pattern.kind }
            return filter
        }
    }
}
