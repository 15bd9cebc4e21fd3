import Syscalls

/// Groups by their ids, their rebalances, and the memory that they take.
struct GroupTable: Sendable {
    private var entries: [String: Entry] = [:]
    private(set) var rebalances: [String: RebalanceHistory] = [:]
    /// The estimated size of all groups in memory, in bytes.
    private(set) var byteCount = 0

    private struct Entry {
        var group: Group
        var byteCount: Int
    }

    /// The ids, in no order.
    var ids: some Collection<String> { entries.keys }

    /// All groups, in no order.
    var all: some Collection<(id: String, group: Group)> {
        entries.lazy.map { ($0.key, $0.value.group) }
    }

    /// About what a group takes; 0 where there is none.
    func byteCount(of id: String) -> Int {
        entries[id]?.byteCount ?? 0
    }

    subscript(id: String) -> Group? {
        get { entries[id]?.group }
        set { put(newValue, at: id, taking: newValue?.byteCount ?? 0) }
    }

    /// Whether there is a group of this id.
    func contains(_ id: String) -> Bool { entries[id] != nil }

    /// Puts a group in the place of the one of this id; nil removes it.
    ///
    /// The caller passes the group's `byteCount`, because computing it visits every member.
    mutating func put(_ group: Group?, at id: String, taking byteCount: Int) {
        self.byteCount -= self.byteCount(of: id)
        entries[id] = group.map { Entry(group: $0, byteCount: byteCount) }
        self.byteCount += self.byteCount(of: id)
        if group == nil { forgetRebalances(of: id) }
    }

    /// Adds a cause to the history of a group, if there is one of this id.
    mutating func note(_ cause: RebalanceCause, of id: String, at time: Timestamp, mayGrow: Bool) {
        guard contains(id) else { return }
        byteCount -= rebalances[id]?.byteCount ?? 0
        rebalances[id, default: RebalanceHistory()].add(cause, at: time, mayGrow: mayGrow)
        byteCount += rebalances[id]?.byteCount ?? 0
    }

    private mutating func forgetRebalances(of id: String) {
        byteCount -= rebalances.removeValue(forKey: id)?.byteCount ?? 0
    }

    /// Changes a group in place without recomputing its size, as is enough for a change of deadlines.
    ///
    /// `body` may move the group out of the optional and back. If it leaves nil, the group is removed.
    mutating func touch<Result, Failure: Error>(
        _ id: String, _ body: (inout Group?) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        guard let entry = entries.removeValue(forKey: id) else {
            var nothing: Group?
            return try body(&nothing)
        }
        let byteCount = entry.byteCount
        var group: Group? = entry.group
        _ = consume entry
        defer {
            if let group {
                entries[id] = Entry(group: group, byteCount: byteCount)
            } else {
                self.byteCount -= byteCount
                forgetRebalances(of: id)
            }
        }
        return try body(&group)
    }
}
