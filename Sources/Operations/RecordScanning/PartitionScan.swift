import KafkaClient
import KafkaProtocol
import RecordText

/// Reads one partition forward or backward, and buffers the matching records until ``TopicScan`` merges them.
///
/// `edge` divides the offsets that were examined from those that were not. Matches that the page does not take are not
/// lost, because ``position`` points at the first of them. Fetches start small, since most partitions give a page only
/// a few records, and grow up to fourfold each time that the page needs more.
final class PartitionScan {
    /// What all partitions of a page share.
    struct Tools {
        let source: RecordSource
        let decoder: MaskingDecoder
        let writer: RecordWriter
        let budget: ScanBudget
        let isBackward: Bool
    }

    private struct Match {
        let place: RecordPosition
        let text: [UInt8]
    }

    let partition: Int32
    /// The offsets and the timestamps outside of which no record is wanted.
    private let offsets: Range<Offset>
    private let times: ClosedRange<Int64>
    /// The wanted offsets that the log has.
    private var range: Range<Offset> = .zero ..< .zero
    /// The leader epoch sent with each fetch, so that a change of the log is noticed.
    var epoch: LeaderEpoch = .none
    /// The bytes of the matches that wait.
    private(set) var byteCount: Int = 0
    /// The first record that the filter has left out although it could not read its fields.
    private(set) var undecodable: ScanGap?
    private let tools: Tools
    /// The buffered matches; the next one to be taken is last.
    private var matches: [Match] = []
    /// The boundary between the examined offsets and the others.
    private var edge: Offset
    /// The time of a record at the edge; nil before the first fetch.
    private var edgeTime: Int64?
    /// The number of matches that the next fetch may keep.
    private var quota: Int
    /// The size of the next fetch.
    private var fetchBytes: Int = 32 << 10
    /// The number of offsets that the next backward fetch covers.
    private var span: Int64

    /// The size up to which fetches grow; it bounds the memory and the wasted reading of one step.
    private static var maxFetchBytes: Int { 512 << 10 }

    /// Creates a scan that has nothing to read before ``fit(into:)``.
    init(
        _ partition: Int32, at offset: Offset, wanting offsets: Range<Offset>,
        _ times: ClosedRange<Int64>, quota: Int, _ tools: Tools
    ) {
        self.partition = partition
        self.offsets = offsets
        self.times = times
        self.quota = quota
        self.tools = tools
        edge = offset
        span = Int64(quota)
    }

    /// Takes the offsets that the log has, and moves to the first wanted one.
    ///
    /// - Returns: a gap if the log's start has passed the edge, and offsets beyond the edge were wanted.
    func fit(into log: Range<Offset>) -> ScanGap? {
        let from = edge
        range = offsets.clamped(to: log)
        edge =
            tools.isBackward
            ? max(log.lowerBound, min(from, range.upperBound)) : max(from, range.lowerBound)
        guard from < log.lowerBound,
            offsets.overlaps(tools.isBackward ? .zero..<from : from..<log.lowerBound)
        else { return nil }
        return ScanGap(reason: .deleted, partition: partition, from: from, to: log.lowerBound)
    }

    /// Where the next page begins.
    var position: Offset {
        matches.last?.place.offset.advanced(by: tools.isBackward ? 1 : 0) ?? edge
    }

    /// How many offsets are left for the next page.
    var remaining: Int {
        let from = max(position, range.lowerBound)
        return tools.isBackward
            ? range.lowerBound.distance(to: from) : max(0, from.distance(to: range.upperBound))
    }

    /// The partition with the lowest rank is next in the page; one that was not read yet comes before all.
    var rank: (Int64, Int32) {
        guard let time = matches.last?.place.timestamp ?? edgeTime else { return (.min, partition) }
        return tools.isBackward ? (~time, ~partition) : (time, partition)
    }

    func takeMatch() -> [UInt8]? {
        guard let match = matches.popLast() else { return nil }
        byteCount -= match.text.count
        return match.text
    }

    /// Fetches once and buffers the matches; the buffer must be empty.
    ///
    /// Without `room` it keeps one match, and on the first fetch it only notes that match's timestamp.
    func advance(wanting count: Int, room: Int) throws {
        let maxMatches = room > 0 ? min(quota, count) : edgeTime == nil ? 0 : 1
        defer { byteCount = matches.reduce(0) { $0 + $1.text.count } }
        tools.decoder.beginFetch()
        try tools.isBackward ? readBackward(maxMatches, room) : readForward(maxMatches, room)
        quota = min(4 * quota, count)
    }

    private func passes(_ record: borrowing Record, at place: RecordPosition) throws -> Bool {
        tools.budget.countRecord(
            of: (record.key?.byteCount ?? 0) + (record.value?.byteCount ?? 0),
            open: tools.decoder.openByteCount(of: record))
        guard times.contains(place.timestamp) else { return false }
        if try tools.decoder.passes(record, at: place, in: partition) { return true }
        if undecodable == nil, tools.decoder.hasMissedFields {
            undecodable = ScanGap(
                reason: .undecodable, partition: partition, from: place.offset, to: place.offset)
        }
        return false
    }

    private func readForward(_ maxMatches: Int, _ room: Int) throws {
        defer { matches.reverse() }
        var room = room
        var isHeldBack = false
        try tools.source.fetch(partition, from: edge, maxBytes: fetchBytes, in: epoch) { fetched in
            let next = try tools.source.read(fetched, edge..<range.upperBound) { place, record in
                edge = place.offset
                edgeTime = place.timestamp
                let passes = try passes(record, at: place)
                isHeldBack = passes && maxMatches == 0
                guard !isHeldBack else { return false }
                if passes {
                    let text = try tools.writer.text(of: record, at: place, in: partition)
                    matches.append(Match(place: place, text: text))
                    room -= text.count
                }
                edge = place.offset.advanced(by: 1)
                return !tools.budget.isSpent
                    && (!passes || (matches.count < maxMatches && room > 0))
            }
            if !isHeldBack { edge = next }
        }
        fetchBytes = min(4 * fetchBytes, Self.maxFetchBytes)
    }

    /// Fetches a window of offsets that ends at the edge, because a log can only be read forward.
    ///
    /// The window is examined only if the fetch reached the edge. Either way, the bytes per offset that were seen
    /// decide the next window, whose fetch gets a margin of a tenth, one batch and a page.
    private func readBackward(_ maxMatches: Int, _ room: Int) throws {
        let from = max(range.lowerBound, edge.advanced(by: -span))
        try tools.source.fetch(partition, from: from, maxBytes: fetchBytes, in: epoch) { fetched in
            let (covered, size, largest) = try fetched.extent(before: edge)
            let asked = Double(from.distance(to: edge))
            let density =
                Double(size + 1)
                / Double(max(1, covered.lowerBound.distance(to: covered.upperBound)))
            var next = min(
                4 * asked, max(Double(Self.maxFetchBytes), Double(largest)) / density, 1e18)
            if covered.upperBound < edge {
                next = min(next, Double(covered.upperBound.distance(to: edge)))
            } else {
                // The fetch also returned the records of its first batch that precede the window.
                let isNear = Double(covered.lowerBound.distance(to: from)) < 4 * (asked - 1)
                let start = isNear ? max(range.lowerBound, covered.lowerBound) : from
                if try !examine(start..<edge, of: fetched, maxMatches, room) { next = 1 }
            }
            span = max(1, Int64(next))
            fetchBytes = min(Int(1.1 * next * density) + largest + 4096, 4 * Self.maxFetchBytes)
        }
    }

    /// Keeps the last matches of a window; false if the time has run out in it.
    private func examine(
        _ window: Range<Offset>, of fetched: borrowing FetchedRecords, _ maxMatches: Int,
        _ room: Int
    ) throws -> Bool {
        var found: ArraySlice<RecordPosition> = []
        var (firstTime, leftOut): (Int64?, RecordPosition?)
        let end = try tools.source.read(fetched, window) { place, record in
            firstTime = firstTime ?? place.timestamp
            if try passes(record, at: place) { found.append(place) }
            if found.count > maxMatches { leftOut = found.popFirst() }
            return !tools.budget.isLate
        }
        guard end == window.upperBound else { return false }
        var kept: [Match] = []
        var size = 0
        if let first = found.first {
            try tools.source.read(fetched, first.offset..<end) { place, record in
                guard place.offset == found.first?.offset else { return true }
                found.removeFirst()
                let text = try tools.writer.text(of: record, at: place, in: partition)
                kept.append(Match(place: place, text: text))
                size += text.count
                while size > room, kept.count > 1 {
                    leftOut = kept[0].place
                    size -= kept.removeFirst().text.count
                }
                tools.budget.checkClock()
                return !found.isEmpty && !tools.budget.isLate
            }
        }
        guard found.isEmpty else { return false }
        matches = kept
        edge = leftOut?.offset.advanced(by: 1) ?? window.lowerBound
        edgeTime = leftOut?.timestamp ?? firstTime ?? edgeTime
        return true
    }
}
