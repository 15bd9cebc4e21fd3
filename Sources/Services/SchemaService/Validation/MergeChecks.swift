import Bytes
import Configuration
import MergeEngines
import SchemaRegistry
import Syscalls

/// Lends the rules with which the changes of merged tables are checked, because making one takes longer than a small batch.
final class MergeChecks: Sendable {
    /// A rule belongs to one thread at a time: it is either idle under the lock, or lent.
    private struct Idle: @unchecked Sendable {
        let rule: MergeRule
        let strategy: SchemaValidation.Strategy
        let revision: Int
    }

    private let copy: RegistryCopy
    private let idle: Lock<[Uuid: Idle]> = Lock([:])

    /// This bounds the memory, also that for tables which were deleted.
    private static let maxIdle: Int = 64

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
        let known: Idle? = idle.withLock { $0.removeValue(forKey: check.topicID) }.flatMap {
            $0.rule.table == table && $0.strategy == strategy ? $0 : nil
        }
        guard let rule = known?.rule ?? MergeRule(of: check.topicName, table, strategy) else {
            return try body(nil)
        }
        if hasCaughtUp || known?.revision != revision { rule.use(copy.recordSchemas) }
        if !hasCaughtUp { rule.expireSchemas() }
        defer {
            let lent: Idle = Idle(rule: rule, strategy: strategy, revision: revision)
            idle.withLock { idle in
                if idle.count >= Self.maxIdle { idle.remove(at: idle.startIndex) }
                idle[check.topicID] = lent
            }
        }
        return try body(rule)
    }
}
