package import KafkaProtocol
package import LogEngine
package import Syscalls

/// Records are found by their time.
///
/// Pages, segments and chunks each name a timestamp that none of their records exceeds. The record that had it may have
/// been deleted or compacted away, so only the records themselves give an answer.
extension TieredLog {
    /// A part of the log in which a lookup may have to look.
    private struct Candidate {
        enum Part {
            case page(ManifestPage)
            case segment(TieredSegment)
            case chunk(ChunkLocation)
        }

        let part: Part
        let offsets: Range<Offset>
        let largestTimestamp: Int64

        init(_ part: Part, _ span: SegmentSpan) {
            self.part = part
            offsets = span.baseOffset..<span.endOffset
            largestTimestamp = span.largestTimestamp
        }

        init(_ location: ChunkLocation) {
            let chunk = location.details.chunks[location.chunk]
            part = .chunk(location)
            offsets =
                chunk.baseOffset..<location.details.end(of: location.chunk, in: location.segment)
            largestTimestamp = chunk.largestTimestamp
        }
    }

    /// Finds the first record in `offsets` whose timestamp is not smaller.
    ///
    /// For `limit` and `memory` see ``LogView/offset(atOrAfter:upTo:expandingTo:taking:)``.
    package func offset(
        atOrAfter timestamp: Timestamp, among offsets: Range<Offset>, in pointer: TierPointer,
        for reader: TierReader, expandingTo limit: Int = Decompression.maxExpandedBytes,
        taking memory: Decompression.Memory = { _ in }
    ) throws(ReadPending) -> TimedOffset? {
        var left = Array(try candidates(in: pointer, for: reader).reversed())
        while let next = left.popLast() {
            guard next.largestTimestamp >= timestamp.rawValue, next.offsets.overlaps(offsets) else {
                continue
            }
            guard case .chunk(let location) = next.part else {
                left += try parts(of: next, for: reader).reversed()
                continue
            }
            let found = try search(location, from: offsets.lowerBound, for: reader) {
                view throws(LogError) in
                try view.offset(
                    atOrAfter: timestamp, upTo: offsets.upperBound, expandingTo: limit,
                    taking: memory)
            }
            if let found { return found }
        }
        return nil
    }

    /// Finds the first record in `offsets` with the largest timestamp, unless `known` is a better answer.
    ///
    /// For `limit` and `memory` see ``LogView/offset(atOrAfter:upTo:expandingTo:taking:)``.
    package func offsetOfMaxTimestamp(
        among offsets: Range<Offset>, orElse known: TimedOffset? = nil, in pointer: TierPointer,
        for reader: TierReader, expandingTo limit: Int = Decompression.maxExpandedBytes,
        taking memory: Decompression.Memory = { _ in }
    ) throws(ReadPending) -> TimedOffset? {
        var best = known
        var left = try candidates(in: pointer, for: reader)
        while true {
            left.removeAll {
                !$0.offsets.overlaps(offsets)
                    || !best.isBeaten(by: $0.largestTimestamp, at: $0.offsets.lowerBound)
            }
            let first = left.indices.max {
                (left[$0].largestTimestamp, left[$1].offsets.lowerBound)
                    < (left[$1].largestTimestamp, left[$0].offsets.lowerBound)
            }
            guard let next = first.map({ left.remove(at: $0) }) else { return best }
            guard case .chunk(let location) = next.part else {
                left += try parts(of: next, for: reader)
                continue
            }
            let part = next.offsets.clamped(to: offsets)
            if let found = try latestRecord(in: location, among: part, for: reader, limit, memory),
                best.isBeaten(by: found.timestamp.rawValue, at: found.offset)
            {
                best = found
            }
        }
    }

    /// Finds the first record with the largest timestamp in a chunk, and caches the result.
    ///
    /// A lookup starts over after each load, and its chunks may not all fit into the chunk cache.
    private func latestRecord(
        in location: ChunkLocation, among offsets: Range<Offset>, for reader: TierReader,
        _ limit: Int,
        _ memory: Decompression.Memory
    ) throws(ReadPending) -> TimedOffset? {
        let key = Tier.SegmentPart(segment: location.segment.id, offsets: offsets)
        if let known = tier.latestRecords.withLock({ $0[key] }) { return known }
        let found = try search(location, from: offsets.lowerBound, for: reader) {
            view throws(LogError) in
            try view.offsetOfMaxTimestamp(
                upTo: offsets.upperBound, expandingTo: limit, taking: memory)
        }
        tier.latestRecords.withLock { known in
            if known.count >= Tier.maxLatestRecords { known = [:] }
            known[key] = .some(found)
        }
        return found
    }

    /// A lookup needs a chunk only for a moment, so it does not wait for room in the cache.
    private func search(
        _ location: ChunkLocation, from start: Offset, for reader: TierReader,
        _ body: (LogView) throws(LogError) -> TimedOffset?
    ) throws(ReadPending) -> TimedOffset? {
        let file = try chunk(location, for: reader, within: .max)
        defer { tier.chunks.release(location.key) }
        return try use(location, for: reader) { () throws(LogError) in
            try body(LogView(of: file, from: max(start, file.baseOffset)))
        }
    }

    private func candidates(
        in pointer: TierPointer, for reader: TierReader
    ) throws(ReadPending) -> [Candidate] {
        let manifest = try manifest(pointer, for: reader)
        return manifest.pages.map { Candidate(.page($0), $0.span) }
            + manifest.segments.map { Candidate(.segment($0), $0.span) }
    }

    private func parts(of whole: Candidate, for reader: TierReader) throws(ReadPending)
        -> [Candidate]
    {
        switch whole.part {
        case .page(let page):
            return page.segments(in: try contents(of: page, for: reader))
                .map { Candidate(.segment($0), $0.span) }
        case .segment(let segment):
            let details = try details(of: segment, for: reader)
            return details.chunks.indices.map {
                Candidate(ChunkLocation(segment: segment, details: details, chunk: $0))
            }
        case .chunk: return []
        }
    }
}
