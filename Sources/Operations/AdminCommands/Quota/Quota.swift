internal import ArgumentParser
import Commands

/// `strom quota`.
struct Quota: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Show and change the quotas of users, clients and addresses.",
        discussion: """
            QUOTAS
              producer_byte_rate         bytes produced per second
              consumer_byte_rate         bytes fetched per second
              request_percentage         time of the broker's threads; 100 is one thread
              controller_mutation_rate   partitions created and deleted per second
              connection_creation_rate   connections of an address per second (--ip)

            Each broker measures for itself, over ten seconds. A client that exceeds a
            quota gets its answer, and its next requests are read later. If several quotas
            match a client, the most specific one applies: user and client ID, user,
            client ID; a name before a default.
            """,
        subcommands: [QuotaList.self, QuotaSet.self, QuotaDelete.self])
}
