internal import ArgumentParser

/// `strom acl`.
struct AclCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "acl",
        abstract: "Show and change what users may do.",
        discussion: """
            An ACL allows or denies a user an operation on resources. One that denies wins
            over all that allow. If no ACL allows an operation, it is refused.

            OPERATIONS
              topics            read, write, create, delete, alter, describe,
                                describe-configs, alter-configs
              groups            read, delete, describe, describe-configs, alter-configs
              the cluster       create, alter, describe, cluster-action, describe-configs,
                                alter-configs, idempotent-write
              transactional ids write, describe, two-phase-commit

            Read, write, delete and alter include describe; alter-configs includes
            describe-configs. The broker needs an authorizer (authorizer.class.name).
            """,
        subcommands: [AclList.self, AclAdd.self, AclDelete.self])
}
