internal import ArgumentParser
import Commands
import KafkaClient
import KafkaMessages
import Syscalls
import UserInput

/// `strom fault wait`.
struct FaultWait: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "wait",
        abstract: "Wait until a fault has hit.",
        discussion: """
            A fault that loses or holds a response hits when the request has taken effect.
            The command fails after --timeout, which is 30 seconds by default.

            EXAMPLES
              strom fault wait 1 --timeout 5
            """)

    @Argument(help: "The ID that `strom fault add` has printed.")
    var id: Int32

    @OptionGroup var options: ClientOptions

    func run() throws {
        let brokers: TestingBrokers = try TestingBrokers(options)
        let wait: Wait = Wait(limitMs: options.timeout.milliseconds) { Notice.print($0) }
        while true {
            let faults: [TestingBrokers.Fault] = try brokers.faults(id)
            guard !faults.isEmpty else {
                throw Failure(
                    "there is no fault \(id)",
                    advice:
                        "It was cleared, or its broker has stopped. `strom fault list` shows all.")
            }
            if faults.contains(where: { $0.hits > 0 }) {
                return try FaultList.print(faults, asJSON: options.json)
            }
            try wait.pause(
                for: "fault \(id) to hit",
                advice: "No request has met it. Check its API, topic, group and client.",
                atMostMs: 10)
        }
    }
}
