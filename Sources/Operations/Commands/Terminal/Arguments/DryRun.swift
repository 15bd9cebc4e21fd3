package import ArgumentParser

/// The option `--dry-run` of every command that deletes or changes something.
///
/// With it, a command checks what it can, fails where the real run would, and prints what that would print, in the
/// conditional. A test walks the command tree, so that no command lacks the option.
package struct DryRun: ParsableArguments {
    @Flag(name: .customLong("dry-run"), help: "Only check, and show what would change.")
    package var isOn: Bool = false

    package init() {}

    /// Makes a change, unless this is a dry run.
    package func perform<Problem>(_ change: () throws(Problem) -> Void) throws(Problem) {
        if !isOn { try change() }
    }

    /// Turns `deleted` into `would be deleted` for a dry run.
    package func words(_ participle: String) -> String {
        isOn ? "would be \(participle)" : participle
    }
}
