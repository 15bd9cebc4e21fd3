import ClusterReplication
import KafkaMessages
import KafkaProtocol
import KeyValueStores
import ServiceMessages
import ServiceToolkit
import Syscalls

/// Reads a page of a partition's changes from its log and its ``ChangeLog``.
///
/// Before the *snapshot offset* it gives only the records that were current at that offset. From there on it gives each
/// record, after the one that it has replaced. A reader thus needs no state but two offsets.
struct ChangeSearch {
    private typealias Hit = LookUpKeysResponse.Hits

    private let source: Lookup.Source
    private let range: Range<Offset>
    private let snapshot: Offset
    private let now: Timestamp

    /// This bounds the memory of a page's links, each of which may have an old row.
    private static let maxRecords: Int = 4096

    /// The offset up to which the index must have come for a request.
    static func goal(of request: LookUpKeysRequest) -> Offset {
        guard request.asksForChanges, request.changesFrom >= 0 else {
            return Offset(rawValue: .max)
        }
        return Offset(rawValue: max(request.snapshotOffset, min(request.changesFrom, .max - 1) + 1))
    }

    /// Without offsets in the request it begins with the oldest change that is known.
    init(
        _ request: LookUpKeysRequest, _ source: Lookup.Source, _ checkpoint: IndexCheckpoint,
        now: Timestamp
    )
        throws(Lookup.Stop)
    {
        self.now = now
        guard checkpoint.keepsChanges else {
            throw .refused(.invalidConfig, "it lacks strom.changes=true")
        }
        let mark: PartitionCheckpoint = source.mark
        let oldest: Offset =
            request.snapshotOffset < 0 ? max(mark.firstChange, mark.start) : mark.start
        let start: Offset = request.changesFrom < 0 ? oldest : Offset(rawValue: request.changesFrom)
        self.source = source
        snapshot = max(start, Offset(rawValue: request.snapshotOffset))
        range =
            start..<max(start, min(Offset(rawValue: request.changesTo), mark.next, source.log.end))
        guard snapshot >= mark.firstChange, start >= mark.start else { throw overtaken }
        guard request.snapshotOffset <= source.log.end.rawValue else {
            throw .refused(
                .offsetOutOfRange,
                "partition \(mark.partition) ends at offset \(source.log.end), before \(snapshot)")
        }
    }

    private var overtaken: Lookup.Stop {
        .refused(
            .offsetOutOfRange,
            "compaction has removed old rows of partition \(source.mark.partition) that a reader at offset \(snapshot) needs"
        )
    }

    func read(
        _ keys: IndexKeys, _ store: any KeyValueStore, into response: inout LookUpKeysResponse
    )
        throws(Lookup.Stop)
    {
        let history = ChangeLog(keys, partition: source.mark.partition, run: source.mark.run)
        let found: (links: [ChangeLog.Links], end: Offset)
        do throws(KeyValueStoreError) {
            found = try history.links(in: range, limit: Self.maxRecords, store)
        } catch {
            throw .store(error)
        }
        var rest: ArraySlice<ChangeLog.Links> = found.links.filter { $0.successor >= snapshot }[...]
        var byteCount: Int = 0
        for record in try records(of: rest) where byteCount < StoreSearch.usualBytes {
            let links: ChangeLog.Links = rest.removeFirst()
            guard let record else { continue }
            if links.offset >= snapshot, let predecessor = links.predecessor {
                let old: Hit = try replaced(predecessor)
                byteCount += old.body.count + (old.key?.count ?? 0)
                response.hits.append(old)
            }
            response.hits.append(record)
        }
        response.nextChange = (rest.first?.offset ?? found.end).rawValue
    }

    /// The records of the first links, as many as one page of the log has.
    ///
    /// Nil stands for a moved key of a rescaling, which compaction may have removed.
    private func records(of links: ArraySlice<ChangeLog.Links>) throws(Lookup.Stop) -> [Hit?] {
        guard let first = links.first else { return [] }
        var rest: ArraySlice<ChangeLog.Links> = links
        var hits: [Hit?] = []
        var hasMissed: Bool = false
        func pass(to offset: Offset) {
            while source.keyFilter != nil, rest.first?.offset ?? offset < offset {
                rest.removeFirst()
                hits.append(nil)
                hasMissed = true
            }
        }
        var byteCount: Int = 0
        let next: Offset
        do throws(ReadError) {
            let page = try StablePage(
                of: source.replica, source.log, at: first.offset,
                maxBytes: StoreSearch.usualBytes / 2)
            next = try page.read { record, header, offset in
                pass(to: offset)
                guard let wanted = rest.first?.offset, offset <= wanted,
                    byteCount < StoreSearch.usualBytes
                else { return false }
                guard offset == wanted else { return true }
                rest.removeFirst()
                guard source.keyFilter?.has(record) != false else {
                    hits.append(nil)
                    return true
                }
                var hit: Hit = .init(
                    offset: offset.rawValue,
                    timestamp: header.timestamp(ofDelta: record.timestampDelta),
                    key: record.key?.array)
                hit.body.reserveCapacity(record.bodyLimit)
                record.appendBody(to: &hit.body)
                byteCount += hit.body.count + (hit.key?.count ?? 0)
                hits.append(hit)
                return true
            }
        } catch {
            throw Lookup.Stop(error, in: source)
        }
        pass(to: next)
        // Compaction that has not passed the snapshot can have removed only moved keys of what a reader needs.
        guard rest.first?.offset ?? next >= next,
            !hasMissed || source.replica.compactedEndOfSources(now: now) <= snapshot
        else { throw overtaken }
        return hits
    }

    /// The hit has a key only if that differs from the new record's.
    private func replaced(_ old: ChangeLog.Predecessor) throws(Lookup.Stop) -> Hit {
        let entry: IndexEntry = old.entry
        var hit: Hit = .init(body: Array(entry.body), key: old.key)
        if hit.body.isEmpty { try StoreSearch.read(entry.offset, into: &hit, from: source) }
        guard !hit.body.isEmpty else { throw overtaken }
        hit.offset = entry.offset.rawValue
        hit.timestamp = entry.timestamp
        if old.key.isEmpty { hit.key = nil }
        hit.isReplaced = true
        return hit
    }
}
