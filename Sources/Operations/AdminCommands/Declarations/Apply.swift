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
            anything. After an interruption, run it again. It asks before each loss that the
            plan names, such as a shorter retention or a lifted DENY; a script needs --yes.

            Inside the scope of a file, it also revokes permissions and resets settings.
            Only --prune deletes topics and users. It never takes your own access, the
            topics that a file excludes, or those of a stream application whose group
            exists.

            The exit code is 2 if something is left that only another command can do, such
            as copying a mirror's topic.

            EXAMPLES
              strom apply cluster.yaml --dry-run
              strom apply teams/
              strom apply cluster.yaml --prune --yes
            """)

    @OptionGroup var files: DeclarationFiles

    @Flag(help: "Remove what only the cluster has, in the scope and the sections of the file.")
    var prune: Bool = false

    @Flag(help: "Also give the users that exist the passwords that the file names.")
    var setPasswords: Bool = false

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    /// So many refusals are printed; a mistake in an anchor can cause thousands.
    private static let maxRefusals: Int = 20

    func run() throws {
        let declarations: [Declaration] = try files.read()
        let client: KafkaClient = try options.client()
        let plan: [Difference] = try Comparison.plan(
            of: declarations.map {
                Comparison(
                    client: client, file: $0, findsExtras: prune || $0.scope != nil, deletes: prune,
                    services: HttpServices(option: files.registry, options: options),
                    setsPasswords: setPasswords
                )
            })
        let steps: [Step] = plan.flatMap(\.steps)
        if !options.json { try Diff.print(plan) }
        let rules: [String] = steps.flatMap(\.replacedRules).map(\.key)
        let needsNewRules: Bool = try check(plan, waiving: rules, by: client)
        if needsNewRules, dryRun.isOn {
            Notice.print("a part of the plan can be checked only under the new rules for topics")
        }
        let applies: Bool = !steps.isEmpty && !dryRun.isOn
        do {
            if applies {
                try confirm(plan)
                if needsNewRules { try setRules(of: plan, by: client) }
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
    ///
    /// - Returns: whether one of the waived `rules` for topics refuses a step.
    private func check(_ plan: [Difference], waiving rules: [String], by client: KafkaClient)
        throws -> Bool
    {
        let steps: [Step] = plan.flatMap(\.steps)
        var breaksRule: Bool = false
        var refusals: [Failure] = plan.compactMap { difference in
            difference.objection.flatMap {
                difference.steps.last?.source?.failure(
                    "\(difference.type) \(difference.name): \($0)")
            }
        }
        for step in steps {
            guard case .addAcl(let acl) = step.action else { continue }
            do { try acl.requireEffect() } catch let failure as Failure {
                refusals.append(step.source?.failure(failure.sentence) ?? failure)
            }
        }
        try StepSender(client: client, onlyValidates: true).send(steps) { step, error in
            let failure: Failure = Failure(describing: error)
            // The controller names the rule that a topic breaks in parentheses.
            if rules.contains(where: { failure.sentence.contains("(\($0))") }) {
                breaksRule = true
            } else {
                refusals.append(step.source?.failure(failure.sentence) ?? failure)
            }
        }
        guard !refusals.isEmpty else { return breaksRule }
        for failure in refusals.prefix(Self.maxRefusals) {
            try StandardStream.error.write(failure.text)
        }
        throw Failure(
            "nothing was changed, because the cluster refuses \(Count.of(refusals.count, "change"))"
        )
    }

    /// Sets the plan's rules for topics before all else, and puts the old ones back if the rest is refused under them.
    private func setRules(of plan: [Difference], by client: KafkaClient) throws {
        let steps: [Step] = plan.flatMap(\.steps).filter { !$0.replacedRules.isEmpty }
        try make(steps, by: client)
        do { _ = try check(plan, waiving: [], by: client) } catch {
            try client.change(.allBrokers, steps.flatMap(\.replacedRules), onlyValidating: false)
            throw error
        }
    }

    private func confirm(_ plan: [Difference]) throws {
        let losses: Int = plan.count { !$0.losses.isEmpty }
        if prune || losses > 0 { try options.announceCluster() }
        guard losses > 0 else { return }
        try consent.ask(
            because: "the plan destroys or opens something in \(Count.of(losses, "change"))")
    }

    private func make(_ steps: [Step], by client: KafkaClient) throws {
        do {
            try StepSender(client: client, onlyValidates: false).send(steps)
        } catch {
            throw Failure(
                error, leaving: "A part of the plan may be applied.",
                advice: "The same command goes on with the rest."
            )
        }
    }
}
