package import Bytes
package import Syscalls
package import Telemetry

/// What a pass over the keys of a topic has found, or has found so far.
package protocol CachedScan: AnyObject {
    /// The memory that it holds between two calls.
    var byteCount: Int { get }
    /// Whether the pass has ended.
    var isComplete: Bool { get }
    /// Whether what it has found is in a temporary file.
    var usesDisk: Bool { get }
}

/// Keeps scans between requests; a scan makes progress only during a request of its reader.
///
/// Any broker can repeat a scan, so any may be dropped.
package final class ScanCache: Sendable {
    /// A topic, and the numbers that tell its scans apart.
    package struct Name: Hashable, Sendable {
        let topic: Uuid
        let numbers: [Int64]

        package init(_ topic: Uuid, _ numbers: [Int64]) {
            self.topic = topic
            self.numbers = numbers
        }
    }

    /// It is safe to send, because a call takes the scan out of its entry while it uses it.
    private struct Entry: @unchecked Sendable {
        let name: Name
        /// Who has begun the scan.
        let user: String
        var scan: (any CachedScan)?
        var byteCount: Int = 0
        var lastUse: Instant = .now()
    }

    private let entries: Monitor<[Name: Entry]> = Monitor([:])
    private let account: ServiceAccount
    private let ledger: MemoryLedger

    /// Each scan may have two open files.
    private static let maxCount: Int = 256
    private static let maxIdleMs: Int64 = 300_000
    /// A reader who has not come back to an unfinished scan for so long has probably left.
    private static let maxPauseMs: Int64 = 30_000

    package init(_ account: ServiceAccount, _ ledger: MemoryLedger) {
        self.account = account
        self.ledger = ledger
    }

    /// Lets `body` use, replace or drop a scan; returns nil if another call has it for longer than a second.
    package func use<Scan: CachedScan, Result>(
        _ name: Name, for user: String, _ body: (inout Scan?) throws -> Result?
    ) rethrows -> Result? {
        let taken: Entry? = entries.wait(milliseconds: 1000) { entries in
            if let known = entries[name], known.scan == nil { return nil }
            let empty: Entry = Entry(name: name, user: user)
            return entries.updateValue(empty, forKey: name) ?? empty
        }
        guard let taken else { return nil }
        account.enter(-taken.byteCount)
        var scan: Scan? = taken.scan as? Scan
        defer {
            keep(
                scan.map {
                    Entry(name: name, user: taken.user, scan: $0, byteCount: 1024 + $0.byteCount)
                }, as: name)
        }
        return try body(&scan)
    }

    private func keep(_ entry: Entry?, as name: Name) {
        account.enter(entry?.byteCount ?? 0)
        entries.withLock { entries in
            precondition(
                entries[name].map { $0.scan == nil } == true, "two calls have had one scan")
            entries[name] = entry
        }
        entries.wakeAll()
        while dropOne(among: surplus) {}
    }

    /// Returns the candidates for eviction if the cache is over its memory or count limit: the scans of the heaviest user.
    private func surplus(in all: [Entry]) -> [Entry] {
        let lacksMemory: Bool = all.reduce(0) { $0 + $1.byteCount } > ledger.ceiling / 8
        guard lacksMemory || all.count > Self.maxCount else { return [] }
        let users: [[Entry]] = Array(Dictionary(grouping: all, by: \.user).values)
        func weight(_ own: [Entry]) -> Int {
            lacksMemory ? own.reduce(0) { $0 + $1.byteCount } : own.count
        }
        return users.max { weight($0) < weight($1) } ?? []
    }

    /// Drops the scans that nobody asks for any more.
    package func tidy(now: Instant) {
        while dropOne(among: { $0.filter { now.milliseconds(since: $0.lastUse) > Self.maxIdleMs } })
        {}
    }

    /// Drops a scan of the chosen users to free its temporary files, and returns false if there is none.
    ///
    /// A scan that is under way stays, because two such scans could otherwise drop each other for ever.
    package func dropFiles(ofUser isChosen: (String) -> Bool) -> Bool {
        let now: Instant = .now()
        return dropOne { all in
            all.filter { entry in
                let isLeft: Bool = now.milliseconds(since: entry.lastUse) > Self.maxPauseMs
                guard let scan = entry.scan, isChosen(entry.user) else { return false }
                return scan.isComplete ? scan.usesDisk : isLeft
            }
        }
    }

    /// Drops the oldest scan that `choose` returns, of those that no call has; returns false if there is none.
    private func dropOne(among choose: ([Entry]) -> [Entry]) -> Bool {
        // Its files are closed after the lock is released.
        let dropped: Entry? = entries.withLock { entries in
            choose(entries.values.filter { $0.scan != nil }).min { $0.lastUse < $1.lastUse }
                .flatMap { entries.removeValue(forKey: $0.name) }
        }
        account.enter(-(dropped?.byteCount ?? 0))
        return dropped != nil
    }
}
