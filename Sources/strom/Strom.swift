import AdminCommands
internal import ArgumentParser
import Commands
import Configuration
import KafkaClient
import MirrorCommands
import SchemaClient
import Syscalls

/// The program: `strom serve` is the broker, all else is the command line that sends requests to brokers.
@main
enum Strom {
    static func main() {
        // A file that is opened next must not take the place of a closed standard output.
        _ = Output.isOpen
        StandardStream.openMissing()
        Crashes.report(version: Version.number)
        let arguments = Arguments.all()
        do {
            try Arguments.check(arguments)
            // A plain `strom serve` starts without the machinery of the command line: sooner, and with a
            // megabyte less.
            if arguments.first == "serve", let options = ServeOptions(arguments.dropFirst()) {
                Serve.run(options)
            }
            SuggestedCommands.use(root: Root.self)
            var command = try Root.parsed(arguments)
            try command.run()
        } catch let failure as Failure {
            end(failure)
        } catch let error as ClientError {
            end(Failure(error))
        } catch let error as RegistryError {
            end(Failure(error))
        } catch {
            end(error)
        }
    }

    /// Prints why the command has failed, and what to do next.
    private static func end(_ failure: Failure) -> Never {
        try? StandardStream.error.write(failure.text)
        Process.end(failure.exitCode)
    }

    /// Prints help, the version or a mistake of usage.
    private static func end(_ answer: any Error) -> Never {
        let text = Root.fullMessage(for: answer)
        let code = Root.exitCode(for: answer).rawValue
        guard code == 0 else {
            if Failure.areJSON { end(Failure(Root.message(for: answer), exitCode: code)) }
            try? StandardStream.error.write(text.printable + "\n")
            Process.end(code)
        }
        do {
            try Output.print(verbatim: [text])
            // Scripts read the version from standard output, so the notice goes to standard error.
            if text == Root.configuration.version, let notice: String = Version.quickBuildNotice {
                try? StandardStream.error.write("strom: \(notice)\n")
            }
            Process.end(0)
        } catch {
            end(error as? Failure ?? .reported)
        }
    }
}

/// The root of the command tree: the commands of this target, and those of `ClientCommands`.
struct Root: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "strom",
        abstract: "A Kafka broker in one small binary, and its command line.",
        discussion: """
            EXAMPLES
              strom serve                            run a broker on localhost:9092
              echo hello | strom produce greetings   write a record
              strom consume greetings                read it
              strom topic list                       list topics
              strom group describe billing           show the lag of a consumer group

            The commands work with any Kafka broker: the one given by --bootstrap, by the
            variable STROM_BOOTSTRAP, by a profile, or localhost:9092. They also understand
            the names and options of Kafka's own tools, for example:

              strom topic --create --topic orders --replication-factor 1

            EXIT CODES
              0   success
              1   failure; standard error says why, and what to do next
              2   diff and apply: the cluster differs from the file
              64  invalid command line
            """,
        version: "strom \(Version.number)",
        subcommands: nouns.flatMap { $0 })

    private static let nouns: [[any ParsableCommand.Type]] = [
        [Serve.self], ClientCommands.data, [ClusterCommand.self], ClientCommands.settings,
        [User.self], ClientCommands.access, [Storage.self, Doctor.self, ClientCommands.migrate],
        [MirrorCommandTree.mirror, LogCommand.self, TierCommand.self], ClientCommands.tools,
    ]
}
