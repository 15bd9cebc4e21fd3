import Bytes
import Encoding
import Filtering
import KafkaClient
import KafkaMessages
import KafkaProtocol
import RecordText
import SchemaCore
import Syscalls

/// The loop of `strom consume`, which fetches from partitions and prints their records.
///
/// Without `--follow`, the end of each partition is fixed at the start, so the command ends even while producers write.
/// A position moves only past records that were printed or filtered out, so a group never commits an offset beyond its
/// output.
struct ConsumeRun {
    /// How far a partition has been printed.
    struct Position {
        let partition: PartitionName
        var next: Offset
        /// Records before it are not printed.
        let first: Offset
        /// The offset at which reading stops; nil when following.
        let end: Offset?
        /// Records with other timestamps cannot meet the filter, and are not decoded.
        var times: ClosedRange<Int64> = RecordBounds.all.times

        /// Where an open transaction began that held back records before the end.
        var heldFrom: Offset?

        var isAtEnd: Bool { end.map { next >= $0 } ?? false }
    }

    /// The output of one fetch; its memory serves the next one too.
    private final class Lines {
        var text: JSONWriter = JSONWriter()
        var count: Int = 0

        func removeAll() {
            text.removeAll()
            count = 0
        }

        func write(to output: inout ByteOutput) throws { try Self.add(text, to: &output) }

        private static func add(_ text: borrowing JSONWriter, to output: inout ByteOutput) throws {
            try output.add(text.bytes)
        }
    }

    let client: KafkaClient
    let printer: RecordPrinter
    private let decoder: RecordDecoder?
    let isolation: IsolationLevel
    /// Whether a run with an end also gets the committed records that an open transaction holds back.
    let awaitsHeldBack: Bool
    /// How many records may still be printed.
    private(set) var left: Int
    /// Whether it waits for new records.
    let follows: Bool
    /// After how many milliseconds without a record a run that follows stops; nil for never.
    let idleMs: Int64?
    var positions: [Position] = []
    /// The numbers of partitions for which a run has planned that will not notice new ones, by topic.
    var plannedCounts: [String: Int] = [:]
    /// Which records are printed; nil for all.
    var filter: Filter?
    /// Is told of each record before the filter.
    var seen: SeenRecords?
    /// The ids that the topics had when their positions were first looked up.
    private var topicIDs: [String: Uuid] = [:]
    /// A partition in which records were deleted between two that were read.
    private var overtaken: PartitionName?
    private var lastRecord = Instant.now()
    /// The waits for partitions that give no record before their end.
    private var stalls: [PartitionName: Wait] = [:]
    private var output = ByteOutput()
    private let lines: Lines = Lines()
    private let spare: SpareFrame = SpareFrame()

    /// How long a fetch waits for new records, in all partitions together.
    private static let timeoutMs: Int32 = 500
    /// The limit on the decoded output of one fetch, because a few bytes can decode to many.
    ///
    /// The records beyond the limit are fetched again.
    private static let maxDecodedBytes = 64 << 20
    /// How often new partitions are looked for.
    static let refreshMs: Int64 = 3000

    /// Without an `isolation`, it reads all committed records.
    init(
        client: KafkaClient, printer: RecordPrinter, decoder: RecordDecoder?,
        isolation: IsolationLevel?, left: Int,
        follows: Bool, idleMs: Int64?
    ) {
        self.client = client
        self.printer = printer
        self.decoder = decoder
        self.isolation = isolation ?? .readCommitted
        awaitsHeldBack = isolation == nil && !follows
        self.left = left
        self.follows = follows
        self.idleMs = idleMs
    }

    /// Whether nothing more is to be printed.
    var isOver: Bool {
        guard left > 0, follows else { return left <= 0 || positions.allSatisfy(\.isAtEnd) }
        return idleMs.map { Instant.now().milliseconds(since: lastRecord) >= $0 } ?? false
    }

    /// Prints each partition up to its end.
    mutating func read() throws {
        for index in positions.indices {
            while left > 0, !positions[index].isAtEnd {
                try fetch(index, waitMs: Self.timeoutMs)
            }
        }
        try output.flush()
    }

    /// Prints the records that are there and those that come, also in partitions that are added.
    mutating func follow(_ source: PartitionSource) throws {
        var lastRefresh = Instant.now()
        while !isOver {
            try readRound()
            guard Instant.now().milliseconds(since: lastRefresh) >= Self.refreshMs else { continue }
            lastRefresh = .now()
            try addNewPartitions(of: source)
        }
    }

    mutating func addNewPartitions(of source: PartitionSource) throws {
        let known = Set(positions.map(\.partition))
        for partition in try source.partitions(by: client) where !known.contains(partition) {
            try requireSame(partition.topic)
            positions.append(Position(partition: partition, next: .zero, first: .zero, end: nil))
        }
    }

    /// Fetches once from each partition that is not at its end.
    mutating func readRound(waitMs: Int32 = timeoutMs) throws {
        let open = positions.indices.filter { !positions[$0].isAtEnd }
        guard !open.isEmpty else { return Thread.sleep(milliseconds: Int(waitMs)) }
        for index in open where left > 0 {
            try fetch(index, waitMs: max(1, waitMs / Int32(open.count)))
        }
        try output.flush()
    }

    /// Throws if the output has a hole.
    func finish() throws(Failure) {
        guard let overtaken, !KafkaTool.isCalled else { return }
        throw Failure(
            "records of \(overtaken) were deleted before they were read, and are missing in the output",
            advice: "Read faster, or raise the topic's retention.")
    }

    /// Throws if the topic is another one than when this was first called for its name, so that no offset applies.
    mutating func requireSame(_ topic: String) throws {
        let id: Uuid = try client.topic(topic).topicId
        guard topicIDs.updateValue(id, forKey: topic) ?? id != id else { return }
        throw Failure(
            "topic \(topic) was deleted and created again while it was read",
            advice: "Run the command again to read the new topic.")
    }

    /// Prints what a fetch brings; if it fails, what came before is printed first.
    private mutating func fetch(_ index: Int, waitMs: Int32) throws {
        lines.removeAll()
        var failure: (any Error)?
        let before = positions[index].next
        do {
            positions[index].next = try read(positions[index], waitMs: waitMs)
        } catch {
            failure = error
        }
        // A fetch asks for the topic that the client knows by this name, and may have learnt of a new one.
        do { try requireSame(positions[index].partition.topic) } catch {
            failure = error
            lines.removeAll()
        }
        // If records cannot be decoded, the run ends in good order: a group gets the offsets of what was printed.
        left = decoder?.failure == nil ? left - lines.count : 0
        if lines.count > 0 || (filter != nil && positions[index].next != before) {
            lastRecord = .now()
        }
        try lines.write(to: &output)
        guard let failure else { return try checkProgress(of: positions[index], from: before) }
        try output.flush()
        throw failure
    }

    /// Says so if a partition gives nothing before its end, and gives up after --timeout.
    private mutating func checkProgress(of position: Position, from before: Offset) throws {
        guard position.next == before, position.end != nil, left > 0 else {
            stalls[position.partition] = nil
            return
        }
        let wait = stalls[position.partition] ?? client.wait()
        stalls[position.partition] = wait
        try output.flush()
        guard before >= position.heldFrom ?? Offset(rawValue: .max) else {
            return try wait.check(forRecordAt: before.rawValue, of: position.partition)
        }
        try wait.check(
            for: "an open transaction that holds back committed records of \(position.partition)",
            advice: "`\(commandLine("txn producers", position.partition.topic))` shows it. "
                + "--isolation-level read_committed ends before it.")
    }

    /// Adds the lines of the records that a fetch brings.
    ///
    /// - Returns: where to continue.
    private mutating func read(_ position: Position, waitMs: Int32) throws -> Offset {
        let fetched = try fetched(position, waitMs: waitMs)
        decoder?.beginFetch()
        var isBeyond = false
        var unprinted: Offset?
        var failure: Failure?
        let room: Int = decoder == nil ? Int.max : Self.maxDecodedBytes
        let next = try fetched.forEachRecord { place, record in
            guard place.offset < position.end ?? Offset(rawValue: .max) else {
                isBeyond = true
                return false
            }
            guard lines.count < left else { return false }
            guard place.offset >= position.first, position.times.contains(place.timestamp) else {
                return place.offset.advanced(by: 1) != position.end
            }
            let partition = position.partition
            do {
                let hasRoom: Bool = lines.text.count < room
                if hasRoom { try addLine(of: record, at: place, in: partition) }
                guard hasRoom, decoder?.failure == nil else {
                    unprinted = place.offset
                    return false
                }
            } catch {
                failure = Failure("partition \(partition.index) of \(partition.topic): \(error)")
                return false
            }
            // What lies after the end is not looked at: it may be damaged.
            return lines.count < left && place.offset.advanced(by: 1) != position.end
        }
        spare.keep(fetched)
        if let failure { throw failure }
        return unprinted ?? (isBeyond ? position.end ?? next : next)
    }

    /// Adds the line of a record, unless the filter leaves it out, or the decoder has failed.
    private func addLine(
        of record: borrowing Record, at place: RecordPosition, in partition: PartitionName
    ) throws {
        seen?.note(record)
        guard try decoder?.passes(record, at: place, in: partition) ?? true else { return }
        var printed = PrintedRecord(record, at: place, of: partition.topic, partition.index)
        guard try decoder?.decode(&printed) ?? true else { return }
        printer.write(printed, to: &lines.text)
        lines.count += 1
    }

    /// Fetches from a position on, or from the first record if retention has passed the position.
    private mutating func fetched(_ position: Position, waitMs: Int32) throws(ClientError)
        -> FetchedRecords
    {
        let (partition, offset) = (position.partition, position.next)
        do throws(ClientError) {
            return try client.fetch(
                topic: partition.topic, partition: partition.index, from: offset,
                maxWaitMs: waitMs, isolation: isolation,
                knownPartitionCount: plannedCounts[partition.topic] ?? 0, reusing: spare)
        } catch {
            guard case .refused(.offsetOutOfRange, _, _) = error else { throw error }
            let first = try OffsetSpecifier.beginning.offset(in: partition, isolation, by: client)
            guard first > offset else { throw error }
            Notice.print(
                "partition \(partition.index) of \(partition.topic): the records before offset \(first) were deleted, so it is not read from \(offset)"
            )
            if offset > position.first { overtaken = partition }
            var moved: Position = position
            moved.next = first
            return try fetched(moved, waitMs: waitMs)
        }
    }
}
