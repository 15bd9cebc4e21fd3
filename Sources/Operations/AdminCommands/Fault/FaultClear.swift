internal import ArgumentParser
import Commands

/// `strom fault clear`.
struct FaultClear: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "clear",
        abstract: "Remove faults, and send the responses that they hold.",
        discussion: """
            It prints the removed faults with their last counts.

            EXAMPLES
              strom fault clear
              strom fault clear 2
            """)

    @Argument(help: "The ID of a fault. (default: all faults)")
    var id: Int32?

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        let faults: [TestingBrokers.Fault] = try TestingBrokers(options).faults(
            id, clearing: !dryRun.isOn)
        try FaultList.print(faults, asJSON: options.json)
    }
}
