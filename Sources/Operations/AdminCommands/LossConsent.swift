import Administration
internal import ArgumentParser
import Commands
import KafkaClient
import Syscalls

/// The option `--yes` of the commands that can destroy or open something, and the one rule for asking.
///
/// A dry run prints each loss, and a terminal is asked. A script goes on, unless a loss is a side effect. Kafka's tools
/// have no such option, so their scripts always go on.
struct LossConsent: ParsableArguments {
    @Flag(help: "Do not ask, and accept every loss.")
    var yes: Bool = false

    /// So many are printed; a default for all brokers can affect thousands of topics.
    private static let maxLines: Int = 20

    /// Throws unless the changes may be made.
    ///
    /// `isNamed` tells the losses that the command line itself spells out.
    func obtain(
        for changes: [LossSurvey.Change], by client: KafkaClient, _ dryRun: DryRun,
        isNamed: (Loss) -> Bool = { _ in false }
    ) throws {
        let isRead: Bool = dryRun.isOn || !yes && StandardStream.input.isTerminal
        let mayStop: Bool = !yes && !KafkaTool.isCalled && changes.contains(where: \.hasSideEffects)
        guard isRead || mayStop else { return }
        let all: [Loss] = try LossSurvey(by: client).losses(of: changes).joined().filter(
            \.isPressing)
        let losses: [Loss] = isRead ? all : all.filter { $0.isSideEffect && !isNamed($0) }
        for loss in losses.prefix(Self.maxLines) {
            Notice.print("this \(dryRun.isOn ? loss.conditionalText : loss.text)")
        }
        if losses.count > Self.maxLines {
            Notice.print("and \(losses.count - Self.maxLines) more")
        }
        if !losses.isEmpty, !dryRun.isOn { try ask(because: "this cannot be undone") }
    }

    /// Asks a terminal, and fails in a script, unless the user has agreed already.
    func ask(because reason: String) throws {
        guard !yes else { return }
        guard StandardStream.input.isTerminal else {
            throw Failure(
                "nothing was changed, because \(reason)", advice: "--yes does it all the same.")
        }
        Notice.print("\(reason); type yes to continue:")
        try Confirmation.read()
    }
}

extension LossSurvey.Change {
    /// False where the name of the command says all, so that a script need not wait for the counts.
    fileprivate var hasSideEffects: Bool {
        switch self {
        case .removeReplicas, .deleteTopic, .deleteRecords, .deleteGroup: false
        case .configure, .addPartitions, .deleteUser, .addAcl, .removeAcl: true
        }
    }
}
