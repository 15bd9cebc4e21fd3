import AdminCommands
internal import ArgumentParser

/// `strom user`.
struct User: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Show and change the users who can log in by SCRAM.",
        discussion: """
            Listeners with the protocol SASL_SSL or SASL_PLAINTEXT require authentication.
            The brokers know no passwords, only what is needed to check them.
            """,
        subcommands: [UserAdd.self] + ClientCommands.user)
}
