import Bytes
import Commands
import Encoding
import KafkaClient
import KafkaProtocol
import RecordText
import Syscalls

/// Writes the committed records that a failover has left behind in the old primary, as `strom consume --json` prints them.
///
/// Those are the records from the fork on, and the earlier ones of the transactions that were open at the fork: the
/// failover has aborted them in the copy, although the old primary may have committed them.
struct ForkExport {
    let client: KafkaClient
    /// For so long a record may stay unreadable, as while the object store is away.
    let timeoutMs: Int64
    /// The folder of this closure, in which a file is complete once it has its name; nil only counts.
    let folder: String?

    /// So much is collected for one write to the file.
    private static let bufferBytes: Int = 1 << 20

    /// Exports a topic, and returns the number of its records, with their file if there are any.
    func export(_ verdict: ForkComparison.Verdict) throws -> (count: Int, path: String?) {
        // A file of an earlier run stays, because retention may have taken records since.
        guard let folder, case let path = "\(folder)/\(verdict.name).jsonl",
            !FileSystem.exists(path)
        else {
            var count: Int = 0
            try forEachRecord(of: verdict) { _ in count += 1 }
            return (count, folder.map { "\($0)/\(verdict.name).jsonl" })
        }
        do {
            let count: Int = try write(verdict, to: "\(folder)/partial", in: folder)
            guard count > 0 else {
                try FileSystem.remove("\(folder)/partial")
                try? FileSystem.removeDirectory(folder)
                return (0, nil)
            }
            try FileSystem.rename("\(folder)/partial", to: path)
            try FileSystem.syncDirectory(folder)
            return (count, path)
        } catch let error as Errno {
            throw Failure(
                "cannot write \(path): \(error)", advice: "--export names another directory.")
        }
    }

    private func write(_ verdict: ForkComparison.Verdict, to path: String, in folder: String) throws
        -> Int
    {
        try FileSystem.makeDurableDirectories(folder)
        let file: FileDescriptor = try .open(
            path, [.write, .create, .truncate], permissions: 0o600)
        var buffer: [UInt8] = []
        var count: Int = 0
        try forEachRecord(of: verdict) { record in
            count += 1
            buffer += record.jsonLine()
            guard buffer.count >= Self.bufferBytes else { return }
            try file.write(unsafe buffer.span.bytes)
            buffer = []
        }
        try file.write(unsafe buffer.span.bytes)
        try file.synchronize()
        return count
    }

    private func forEachRecord(
        of verdict: ForkComparison.Verdict, _ body: (PrintedRecord) throws -> Void
    ) throws {
        let partitions: [PartitionName] = verdict.topic.partitionNames.sorted()
        let starts: [PartitionName: Offset] = try client.allOffsets(.beginning, of: partitions)
        let ends: [PartitionName: Offset] = try client.allOffsets(
            .end, of: partitions, isolation: .readCommitted)
        for name in partitions {
            let (start, end): (Offset, Offset) = (starts[name] ?? .zero, ends[name] ?? .zero)
            let fork: (stable: Offset, end: Offset) = verdict.forks[name.index] ?? (.zero, .zero)
            var torn: ArraySlice<Range<Offset>> = try unendedBatches(
                of: name, from: max(start, fork.stable), to: min(end, fork.end))[...]
            try scan(
                name, from: torn.first?.lowerBound ?? max(start, fork.end), to: end, .readCommitted
            ) {
                fetched, range in
                var records: [PrintedRecord] = []
                _ = try fetched.forEachRecord(in: range, admits: { _ in true }) { place, record in
                    torn = torn.drop { $0.upperBound <= place.offset }
                    if place.offset >= fork.end || torn.first?.contains(place.offset) == true {
                        records.append(PrintedRecord(record, at: place, of: name.topic, name.index))
                    }
                    return true
                }
                try records.forEach(body)
            }
        }
    }

    /// Returns the offsets of the batches whose transactions have no marker before `end`, in their order.
    private func unendedBatches(of name: PartitionName, from start: Offset, to end: Offset) throws
        -> [Range<Offset>]
    {
        var open: [ProducerID: [Range<Offset>]] = [:]
        try scan(name, from: start, to: end, .readUncommitted) { fetched, _ in
            fetched.forEachBatch { header, _ in
                guard header.isTransactional, header.baseOffset < end else { return }
                if header.isControl {
                    open[header.producerID] = nil
                } else {
                    open[header.producerID, default: []].append(
                        header.baseOffset..<header.nextOffset)
                }
            }
        }
        return open.values.joined().sorted { $0.lowerBound < $1.lowerBound }
    }

    /// Fetches a range of a partition, and passes each answer with the offsets that it covers.
    private func scan(
        _ name: PartitionName, from start: Offset, to end: Offset, _ isolation: IsolationLevel,
        _ body: (borrowing FetchedRecords, Range<Offset>) throws -> Void
    ) throws {
        var next: Offset = start
        var wait: Wait = Wait(limitMs: timeoutMs, tell: client.whileWaiting)
        while next < end {
            let fetched: FetchedRecords = try client.fetch(
                topic: name.topic, partition: name.index, from: next, maxWaitMs: 500,
                maxBytes: Int32(Self.bufferBytes), isolation: isolation)
            guard !fetched.isEmpty else {
                try wait.pause(
                    for: "the record at offset \(next) of \(name)",
                    advice: "Run this command again.")
                continue
            }
            let reached: Offset = min(end, try fetched.extent(before: end).offsets.upperBound)
            try body(fetched, next..<reached)
            next = reached
            wait = Wait(limitMs: timeoutMs, tell: client.whileWaiting)
        }
    }
}
