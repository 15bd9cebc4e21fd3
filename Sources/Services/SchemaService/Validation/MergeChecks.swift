import Configuration
import KeyedTables
import MergeEngines
import SchemaRegistry

/// Lends the rules with which the changes of merged tables are checked.
final class MergeChecks: Sendable {
    private final class Idle {
        let rule: MergeRule
        let strategy: SchemaValidation.Strategy
        /// Nil until the rule has the registry.
        var answers: RegistryAnswers?

        init(_ rule: MergeRule, _ strategy: SchemaValidation.Strategy) {
            self.rule = rule
            self.strategy = strategy
        }
    }

    private let copy: RegistryCopy
    private let pool: PlanPool

    init(_ copy: RegistryCopy, _ pool: PlanPool) {
        self.copy = copy
        self.pool = pool
    }

    /// Calls `body` with the rule of a batch's table, or with nil if no table checks the batch.
    ///
    /// Unless the copy of the registry `hasCaughtUp`, the rule refuses nothing that a newer schema could allow.
    func with<Result, Failure>(
        ruleFor check: BatchCheck, hasCaughtUp: Bool, _ body: (MergeRule?) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        guard let table = check.table else { return try body(nil) }
        let strategy: SchemaValidation.Strategy = check.validation.valueStrategy
        let revision: Int = copy.figures.revision
        var known: Idle? = pool.take(of: check.topicID) { (_: Idle) in true }
        if known?.rule.table != table || known?.strategy != strategy {
            known = MergeRule(of: check.topicName, table, strategy).map { Idle($0, strategy) }
        }
        guard let known else { return try body(nil) }
        if hasCaughtUp || known.answers?.hold(at: revision, in: copy.recordSchemas) != true {
            let answers: RegistryAnswers = RegistryAnswers(at: revision)
            known.answers = answers
            known.rule.use(copy.recordSchemas.noting(in: answers))
        }
        if !hasCaughtUp { known.rule.expireSchemas() }
        defer {
            let byteCount: Int = known.rule.shrink() + (known.answers?.byteCount ?? 0)
            pool.keep(known, of: check.topicID, byteCount: byteCount)
        }
        return try body(known.rule)
    }
}
