import ArgumentParser
import Testing

@testable import Commands
@testable import strom

struct StromTests {
    @Test func `help texts fit into eighty columns, and leave no value without a word`() {
        for command in Self.all(from: Root.self) {
            let text = Root.helpMessage(for: command, columns: 80)
            let told = command.configuration.discussion.split(separator: "\n")
            for line in told {
                #expect(line.count <= 80, "\(command): \(line)")
            }
            #expect(!text.contains(" - \n"), "\(command)")
            #expect(!text.contains("default: 0)"), "\(command)")
        }
    }

    @Test(arguments: ["`strom cluster recover`", "`strom serve --join a:1`", "`strom mirror`"])
    func `a suggested command that is no client gets no options`(text: String) {
        #expect(SuggestedCommands(root: Root.self, clusterOptions: " -b x").completed(text) == text)
    }

    @Test func `the words of Kafka's tools reach the commands of this target too`() throws {
        let command = try Root.parsed(["kafka-dump-log.sh", "--files", "a,b", "--print-data-log"])
        #expect((command as? LogDumpCommand)?.paths.map(\.text) == ["a", "b"])
    }

    /// Commands that change nothing, or whose job is to pass records: a new command belongs here, or has ``DryRun``.
    private static let unchanging: Set<String> = Set(
        """
        serve, produce, consume, get, export, diff, clients, top, doctor, topic list, topic describe, topic offsets, \
        table list, table read, table describe, schema list, schema get, schema check, schema infer, schema export, \
        group list, group describe, txn list, txn describe, txn producers, txn find-hanging, profile list, \
        profile show, cluster status, cluster info, cluster quorum, cluster log-dirs, cluster api-versions, \
        cluster features, config describe, user list, acl list, quota list, storage random-uuid, migrate check, \
        migrate status, log dump, log check, tier status, tier test, tier verify, lake status, lake verify, \
        perf produce, perf consume, fault list, fault wait, debug bundle, group wait, topic wait
        """.split(separator: ", ").map(String.init))

    @Test func `every command that changes something has the shared option for a dry run`() {
        for noun in Root.configuration.subcommands {
            for command in Self.all(from: noun) where command.configuration.subcommands.isEmpty {
                let name = noun._commandName + (command == noun ? "" : " \(command._commandName)")
                let help = Root.helpMessage(for: command, columns: 200)
                let hasOption = help.contains("Only check, and show what would change.")
                #expect(hasOption != Self.unchanging.contains(name), "\(name)")
            }
        }
    }

    private static func all(from command: any ParsableCommand.Type) -> [any ParsableCommand.Type] {
        [command] + command.configuration.subcommands.flatMap(all)
    }
}
