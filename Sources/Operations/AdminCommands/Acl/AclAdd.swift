import Administration
internal import ArgumentParser
import Commands
import KafkaClient
import Security

/// `strom acl add`.
struct AclAdd: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "add",
        abstract: "Allow or deny something.",
        discussion: """
            A name has no wildcards: '*' alone stands for all, and --pattern prefixed
            makes it a prefix.

            EXAMPLES
              strom acl add --allow alice --producer --topic orders
              strom acl add --allow bob --consumer --topic orders --group billing
              strom acl add --allow carol --operation read --topic eu- --pattern prefixed
              strom acl add --allow Group:sales --consumer --topic orders --group sales
              strom acl add --deny '*' --deny-host 10.0.0.7 --topic orders
              strom acl add --allow dave --allow-host 10.1.0.0/16 --topic orders
            """)

    @OptionGroup var entries: AclEntries

    @OptionGroup var resources: AclResources

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard entries.areAny else { throw ValidationError("Use --allow or --deny.") }
        guard try !entries.acls(for: resources).isEmpty else {
            throw ValidationError(
                "Name a resource, such as --topic NAME, --group ID or --cluster.")
        }
    }

    func run() throws {
        let acls = try entries.acls(for: resources)
        for acl in acls where !KafkaTool.isCalled { try acl.requireEffect() }
        let client: KafkaClient = try options.client()
        try consent.obtain(for: acls.map { .addAcl($0) }, by: client, dryRun)
        if dryRun.isOn {
            try StepSender(client: client, onlyValidates: true).send(acls.map { Step(.addAcl($0)) })
            Notice.print("these ACLs would be added")
        } else {
            try client.createAcls(acls)
            TestingBrokers.awaitMetadata(client)
        }
        let added: [Acl] = try client.withWarnings(acls)
        try AclList.print(added, asJSON: options.json)
        AclList.warn(of: added)
    }
}
