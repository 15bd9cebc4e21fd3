package import Bytes
import Syscalls
import Telemetry

/// What a pass over the keys of a topic has found, or has found so far.
package protocol CachedScan: AnyObject {
    /// The memory that it holds between two calls.
    var byteCount: Int { get }
}

/// Keeps scans between the calls of their readers, who do their work.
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
        var scan: (any CachedScan)?
        var byteCount: Int = 0
        var lastUse: Instant = .now()
    }

    private let entries: Monitor<[Name: Entry]> = Monitor([:])
    private let workspace: KeyWorkspace

    /// Each scan may have two open files.
    private static let maxCount: Int = 256
    private static let maxIdleMs: Int64 = 300_000

    init(_ workspace: KeyWorkspace) { self.workspace = workspace }

    /// Lets `body` use, replace or drop a scan; returns nil if another call has it for longer than a second.
    package func use<Scan: CachedScan, Result>(
        _ name: Name, _ body: (inout Scan?) throws -> Result?
    ) rethrows -> Result? {
        let taken: Entry? = entries.wait(milliseconds: 1000) { entries in
            if let known = entries[name], known.scan == nil { return nil }
            return entries.updateValue(Entry(), forKey: name) ?? Entry()
        }
        guard let taken else { return nil }
        workspace.account.enter(-taken.byteCount)
        var scan: Scan? = taken.scan as? Scan
        defer { keep(scan.map { Entry(scan: $0, byteCount: 1024 + $0.byteCount) }, as: name) }
        return try body(&scan)
    }

    private func keep(_ entry: Entry?, as name: Name) {
        workspace.account.enter(entry?.byteCount ?? 0)
        entries.withLock { $0[name] = entry }
        entries.wakeAll()
        let limit: Int = workspace.cacheBytes
        drop { all, _ in
            all.count > Self.maxCount || all.values.reduce(0) { $0 + $1.byteCount } > limit
        }
    }

    /// Drops the scans that nobody asks for any more.
    func tidy(now: Instant) {
        drop { _, oldest in now.milliseconds(since: oldest.lastUse) > Self.maxIdleMs }
    }

    private func drop(while isDue: ([Name: Entry], _ oldest: Entry) -> Bool) {
        // Their files are closed after the lock is released.
        let dropped: [Entry] = entries.withLock { entries in
            var dropped: [Entry] = []
            while let (name, oldest) = entries.lazy.filter({ $0.value.scan != nil }).min(by: {
                $0.value.lastUse < $1.value.lastUse
            }),
                isDue(entries, oldest)
            {
                entries[name] = nil
                dropped.append(oldest)
            }
            return dropped
        }
        for entry in dropped { workspace.account.enter(-entry.byteCount) }
    }
}
