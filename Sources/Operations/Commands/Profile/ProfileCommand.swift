internal import ArgumentParser

/// `strom profile`.
struct ProfileCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "profile",
        abstract: "Keep the brokers, the credentials and the registry of a cluster under a name.",
        discussion: """
            A profile is a file with the properties of a Kafka client, in
            ~/.config/strom/profiles, that only you can read. Commands use the profile of
            --profile, of the variable STROM_PROFILE, or of `strom profile use`.

            The last two are left out, with their credentials, if anything else names a
            cluster: --bootstrap, STROM_BOOTSTRAP, or a file of --command-config that has
            bootstrap.servers or security.protocol.

            EXAMPLES
              strom profile create prod -b kafka1:9093 --ca ca.pem --user alice
              strom topic list --profile prod
              strom profile use prod
            """,
        subcommands: [
            ProfileCreate.self, ProfileList.self, ProfileUse.self, ProfileShow.self,
            ProfileSet.self, ProfileDelete.self,
        ])
}
