import Administration
internal import ArgumentParser
import Commands
import KafkaClient
import KafkaProtocol
import Security
import Syscalls

/// `strom group delete`.
struct GroupDelete: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete",
        abstract: "Delete groups that have no members, with their offsets.",
        discussion: """
            EXAMPLES
              strom group delete billing
              strom group delete billing audit --if-exists
            """)

    @OptionGroup var groups: GroupNames

    @Flag(help: "If a group does not exist, succeed.")
    var ifExists = false

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        try options.announceCluster()
        let client = try options.client()
        let names: [String] = try groups.resolved(by: client)
        try consent.obtain(for: names.map { .deleteGroup($0) }, by: client, dryRun)
        try Each.delete(names, dryRun, asJSON: options.json) { name in
            do {
                if dryRun.isOn {
                    try client.require(.delete, onGroup: name)
                    guard try client.describeGroup(name).isEmpty else {
                        throw Failure.hasMembers(name)
                    }
                } else {
                    try client.deleteGroup(name)
                }
                return true
            } catch ClientError.noSuchGroup where ifExists {
                return false
            } catch ClientError.refused(.nonEmptyGroup, _, _) {
                throw Failure.hasMembers(name)
            }
        }
    }
}
