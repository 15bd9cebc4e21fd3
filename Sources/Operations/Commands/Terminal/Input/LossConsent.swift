package import Administration
package import ArgumentParser
package import KafkaClient
import Syscalls

/// The option `--yes` of the commands that can destroy or open something, and the one rule for asking.
///
/// A dry run prints each loss, and a terminal is asked. A script goes on, unless a loss is a side effect. Kafka's tools
/// have no such option, so they never ask.
package struct LossConsent: ParsableArguments {
    @Flag(help: "Do not ask, and accept every loss.")
    package var yes: Bool = false

    /// So many are printed; a default for all brokers can affect thousands of topics.
    private static let maxLines: Int = 20

    package init() {}

    /// Whether a person sees the losses and answers, which leaves the cluster time to change.
    package var asksTerminal: Bool { isNeeded && StandardStream.input.isTerminal }

    private var isNeeded: Bool { !yes && !KafkaTool.isCalled }

    /// Throws unless the changes may be made.
    ///
    /// `isNamed` tells the losses that the command line itself spells out.
    package func obtain(
        for changes: [LossSurvey.Change], by client: KafkaClient, _ dryRun: DryRun,
        isNamed: (Loss) -> Bool = { _ in false }
    ) throws {
        let showsAll: Bool = showsAll(dryRun)
        guard showsAll || changes.contains(where: checksInScripts) else { return }
        let all: [Loss] = Array(try LossSurvey(by: client).losses(of: changes).joined())
        try present(showsAll ? all : all.filter { $0.isSideEffect && !isNamed($0) }, dryRun)
    }

    /// The same for losses that the name of the command spells out; `count` runs only if they are shown.
    package func obtain(_ dryRun: DryRun, count: () throws -> [Loss]) throws {
        if showsAll(dryRun) { try present(count(), dryRun) }
    }

    /// Asks a terminal, and fails in a script, unless the user has agreed already.
    package func ask(because reason: String) throws {
        guard isNeeded else { return }
        guard asksTerminal else {
            throw Failure(
                "nothing was changed, because \(reason)", advice: "--yes does it all the same.")
        }
        Notice.print("\(reason); type yes to continue:")
        try Confirmation.read()
    }

    private func showsAll(_ dryRun: DryRun) -> Bool {
        asksTerminal || dryRun.isOn && !KafkaTool.isCalled
    }

    /// False where the name of the command says all, so that a script need not wait for the counts.
    private func checksInScripts(_ change: LossSurvey.Change) -> Bool {
        switch change {
        case .removeReplicas, .deleteTopic, .deleteRecords, .dropTable, .truncate, .dropLakeTable,
            .deleteGroup,
            .deleteOffsets, .resetOffsets:
            false
        case .configure, .addPartitions, .deleteUser, .addAcl, .removeAcl: isNeeded
        // Only this warning tells that a job has lost records, so --yes does not silence it.
        case .abort(let transaction): transaction.preparedTimeMs != nil
        case .abortInPartition: true
        }
    }

    private func present(_ all: [Loss], _ dryRun: DryRun) throws {
        let pressing: [Loss] = all.filter(\.isPressing)
        let losses: [Loss] = pressing.filter(\.isSideEffect) + pressing.filter { !$0.isSideEffect }
        for loss in losses.prefix(Self.maxLines) {
            Notice.print("this \(dryRun.isOn ? loss.conditionalText : loss.text)")
        }
        if losses.count > Self.maxLines {
            Notice.print("and \(losses.count - Self.maxLines) more")
        }
        if !losses.isEmpty, !dryRun.isOn { try ask(because: "this cannot be undone") }
    }
}
