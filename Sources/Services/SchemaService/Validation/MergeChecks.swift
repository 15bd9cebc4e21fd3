import Configuration
import MergeEngines
import SchemaRegistry

/// Lends the rules with which the changes of merged tables are checked.
final class MergeChecks: Sendable {
    private struct Idle {
        let rule: MergeRule
        let strategy: SchemaValidation.Strategy
        let revision: Int
    }

    private let copy: RegistryCopy
    private let idle: Lender<Idle> = Lender()

    init(_ copy: RegistryCopy) { self.copy = copy }

    /// Calls `body` with the rule of a batch's table, or with nil if no table checks the batch.
    ///
    /// Unless the copy of the registry `hasCaughtUp`, the rule refuses nothing that a newer schema could allow.
    func with<Result, Failure>(
        ruleFor check: BatchCheck, hasCaughtUp: Bool, _ body: (MergeRule?) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        guard let table = check.table else { return try body(nil) }
        let strategy: SchemaValidation.Strategy = check.validation.valueStrategy
        let revision: Int = copy.figures.revision
        let known: Idle? = idle.take(for: check.topicID).flatMap {
            $0.rule.table == table && $0.strategy == strategy ? $0 : nil
        }
        guard let rule = known?.rule ?? MergeRule(of: check.topicName, table, strategy) else {
            return try body(nil)
        }
        if hasCaughtUp || known?.revision != revision { rule.use(copy.recordSchemas) }
        if !hasCaughtUp { rule.expireSchemas() }
        defer {
            idle.giveBack(
                Idle(rule: rule, strategy: strategy, revision: revision), for: check.topicID)
        }
        return try body(rule)
    }
}
