import Administration
internal import ArgumentParser
import Commands
import Syscalls
import UserInput

/// The options of `strom clients` and `strom top` that say which traffic counts.
struct SampleOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Show only the clients that write or read this topic.", valueName: "name"))
    var topic: String?

    @Option(
        help: ArgumentHelp("Show only those of this partition of the topic.", valueName: "number"))
    var partition: Int32?

    @Option(
        help: ArgumentHelp(
            "For how long the brokers count, up to 10 seconds. (default: 2)", valueName: "duration"),
        transform: LengthOfTime.inSeconds)
    var sample: LengthOfTime?

    var scope: ClientActivity.Scope {
        .init(sampleMs: Int32(sample?.milliseconds ?? 2000), topic: topic, partition: partition)
    }

    func validate() throws {
        guard partition == nil || topic != nil else {
            throw ValidationError("--partition needs --topic.")
        }
        guard sample.map({ ClientActivity.Scope.sampleRangeMs ~= $0.milliseconds }) ?? true else {
            throw ValidationError("--sample must be from 100ms to 10s.")
        }
    }
}

extension ClientActivity {
    /// A sentence for each broker whose clients are not known.
    var gaps: [String] {
        missing.map { "the clients of broker \($0.broker) are missing: \($0.reason)" }
    }

    /// Fails if the report lacks a broker.
    func requireAllBrokers() throws(Failure) {
        guard missing.isEmpty else {
            throw Failure(
                gaps.joined(separator: "; "), advice: "`strom cluster status` shows the brokers.")
        }
    }
}
