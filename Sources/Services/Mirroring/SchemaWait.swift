import KafkaProtocol
import Syscalls

/// Holds a partition's records back until this cluster has their schemas.
///
/// A producer registers a schema before it writes a record with it. So all schemas of the records that the source had
/// at some moment lie before the end that its `_schemas` had afterwards. Once the copy of `_schemas` is committed up to
/// that end, these records may be appended (MI5). No record has to be read for this.
struct SchemaWait {
    /// The records before it have their schemas.
    private(set) var described: Offset = .zero
    /// The records before `end` need the schemas before `schemas`.
    ///
    /// It stays until it is reached, so that a registry that is always written to cannot hold them back for ever.
    private var goal: (end: Offset, schemas: Offset)?
    /// Since when the next record is held back.
    private var since: Instant?

    /// Far longer than a new schema takes to be copied, and than an election.
    private static let patienceMs: Int64 = 10_000

    /// Whether the schemas have not come for so long that something is wrong with them.
    func isOverdue(at now: Instant) -> Bool {
        since.map { now.milliseconds(since: $0) >= Self.patienceMs } ?? false
    }

    /// Notes how far `_schemas` is copied, and returns whether a fetch would be of no use.
    mutating func waits(withSchemasBefore copied: Offset, at now: Instant) -> Bool {
        if let goal, goal.schemas <= copied {
            described = max(described, goal.end)
            self.goal = nil
        }
        return goal != nil && since != nil && !isOverdue(at: now)
    }

    /// Notes that the source had the records before `end`, and afterwards the schemas before `schemas`.
    mutating func note(_ end: Offset, needs schemas: Offset, copied: Offset) {
        if schemas <= copied {
            described = end
            goal = nil
        } else if goal == nil {
            goal = (end, schemas)
        }
    }

    /// Notes whether the next record is held back.
    mutating func note(isHeld: Bool, at now: Instant) {
        since = isHeld ? since ?? now : nil
    }
}
