import Administration
import Commands
internal import Encoding
import Syscalls

/// What one check has found.
package struct Finding {
    /// How serious a finding is.
    package enum Verdict: String {
        case fine = "ok"
        case doubtful = "warning"
        case failed
        case unchecked = "by hand"
    }

    let verdict: Verdict
    let check: String
    let sentence: String
    let advice: String?
    /// What repairs it, for a finding of `--production`.
    var remedy: Remedy?

    /// A command that repairs a finding.
    struct Remedy {
        let command: String
        /// Whether it restarts nodes, or takes effect only at their next start.
        var needsRestart: Bool = false
    }

    var lines: [String] {
        let head = verdict.rawValue + String(repeating: " ", count: 9 - verdict.rawValue.count)
        let steps: [String] =
            remedy.map {
                [
                    $0.needsRestart
                        ? "This needs a restart of each node in turn:" : "This needs no restart:",
                    "  " + $0.command,
                ]
            } ?? []
        return ["\(head)\(check): \(sentence)"]
            + ((advice.map { [$0] } ?? []) + steps).map { "         \($0)" }
    }

    var json: JSON {
        .object([
            ("verdict", .string(verdict.rawValue)), ("check", .string(check)),
            ("finding", .string(sentence)), ("advice", JSON(advice)),
        ]).with(
            remedy.map { [("command", .string($0.command)), ("restart", .bool($0.needsRestart))] }
                ?? [])
    }
}

extension Finding {
    /// Makes a finding that no command repairs.
    package init(_ verdict: Verdict, _ check: String, _ sentence: String, advice: String? = nil) {
        self.init(verdict: verdict, check: check, sentence: sentence, advice: advice)
    }

    /// Prints findings, and fails if one of them has failed.
    package static func report(_ findings: [Finding], asJSON: Bool) throws {
        try asJSON
            ? Output.print(.array(findings.map(\.json))) : Output.print(findings.flatMap(\.lines))
        if findings.contains(where: { $0.verdict == .failed }) { throw Failure.reported }
    }
}
