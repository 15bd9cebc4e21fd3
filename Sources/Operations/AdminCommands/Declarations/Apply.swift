import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import Security
import Syscalls

/// `strom apply`.
struct Apply: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        abstract: "Make a cluster as a file says.",
        discussion: """
            It prints its plan, and has the brokers check all of it before it changes
            anything. After an interruption, run it again. It asks before it deletes
            records or a user, and before it shortens a retention.

            The exit code is 2 if something is left that only another command can do, such
            as adding a user with a password.

            EXAMPLES
              strom apply cluster.yaml --dry-run
              strom apply cluster.yaml
              strom apply cluster.yaml --prune --yes
            """)

    @Argument(help: "The file, in YAML or JSON; - is standard input.")
    var file: FilePath

    @Flag(help: "Remove what only the cluster has, in the sections that the file has.")
    var prune: Bool = false

    @Flag(help: "Do not ask.")
    var yes: Bool = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    /// So many refusals are printed; a mistake in an anchor can cause thousands.
    private static let maxRefusals: Int = 20

    func run() throws {
        let declaration: Declaration = try Declaration(DocumentValue.read(file))
        let client: KafkaClient = try options.client()
        let plan: [Difference] = try Comparison(client: client, findsExtras: prune).differences(
            from: declaration)
        let steps: [Step] = plan.flatMap(\.steps)
        if !options.json { try Diff.print(plan) }
        try check(steps, by: client)
        let applies: Bool = !steps.isEmpty && !dryRun.isOn
        do {
            if applies {
                try confirm(plan)
                try make(steps, by: client)
            }
        } catch {
            if options.json { try report(plan, isApplied: false) }
            throw error
        }
        try options.json
            ? report(plan, isApplied: applies)
            : Output.print(steps.isEmpty ? [] : [dryRun.words("applied")])
        let left: Int = plan.count { $0.action == .manual }
        guard left > 0 else { return }
        throw Failure(
            "only other commands can end \(Count.of(left, "difference"))",
            advice: "The plan names them. Apply the file again after them.", exitCode: Diff.exitCode
        )
    }

    private func report(_ plan: [Difference], isApplied: Bool) throws {
        try Output.print(
            .object([("executed", .bool(isApplied)), ("differences", .array(plan.map(\.json)))]))
    }

    /// Reports all that would be refused, with its line.
    private func check(_ steps: [Step], by client: KafkaClient) throws {
        var refusals: [Failure] = []
        for step in steps {
            guard case .addAcl(let acl) = step.action else { continue }
            do { try acl.requireEffect() } catch let failure as Failure {
                refusals.append(step.source?.failure(failure.sentence) ?? failure)
            }
        }
        try StepSender(client: client, onlyValidates: true).send(steps) { step, error in
            refusals.append(step.source?.failure(error.message) ?? Failure(error))
        }
        guard !refusals.isEmpty else { return }
        for failure in refusals.prefix(Self.maxRefusals) {
            try StandardStream.error.write(failure.text)
        }
        throw Failure(
            "nothing was changed, because the cluster refuses \(Count.of(refusals.count, "change"))"
        )
    }

    private func confirm(_ plan: [Difference]) throws {
        let losses: Int = plan.count { $0.loss != nil }
        if prune || losses > 0 { try options.announceCluster() }
        guard losses > 0, !yes else { return }
        let subject: String = "\(Count.of(losses, "change")) of the plan cannot be undone"
        guard StandardStream.input.isTerminal else {
            throw Failure(
                "nothing was changed, because \(subject)", advice: "--yes applies it all the same.")
        }
        Notice.print("\(subject); type yes to continue:")
        try Confirmation.read()
    }

    private func make(_ steps: [Step], by client: KafkaClient) throws {
        do {
            try StepSender(client: client, onlyValidates: false).send(steps)
        } catch let error as ClientError {
            throw Failure(
                error.message,
                advice: "A part of the plan may be applied. The same command goes on with the rest."
            )
        }
    }
}
