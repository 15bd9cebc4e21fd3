import Encoding
import Filtering
import KafkaClient
import KafkaMessages
import KafkaProtocol
import RecordText
import Syscalls

extension ConsumeRun {
    /// Looks up where each partition starts and ends, leaving out what cannot meet the filter.
    mutating func plan(
        _ source: PartitionSource, from: OffsetSpecifier, to: OffsetSpecifier?
    ) throws {
        var short: [(partition: PartitionName, end: Offset)] = []
        let partitions = try source.partitions(by: client)
        for topic in Set(partitions.map(\.topic)) {
            try requireSame(topic)
            if !follows { plannedCounts[topic] = try client.topic(topic).partitions.count }
        }
        // A place can be among the records that are held back.
        let level: IsolationLevel = awaitsHeldBack ? .readUncommitted : isolation
        let startLevel: IsolationLevel = if case .beforeEnd = from { isolation } else { level }
        for partition in partitions {
            guard let bounds = filter == nil ? .all : filter?.bounds(in: partition.index) else {
                positions.append(
                    Position(partition: partition, next: .zero, first: .zero, end: .zero))
                continue
            }
            var start = try from.start(in: partition, startLevel, by: client)
            let (stable, last) = try ends(of: partition)
            if start > last, let end = try end(of: partition, before: start) {
                short.append((partition, end))
            }
            start = max(start, bounds.range.lowerBound)
            // The lookup gives the end if it finds nothing, and by then the end may be past a new record.
            if let time = bounds.startTime, start < last {
                let first = try client.offset(
                    .atOrAfter(time), topic: partition.topic, partition: partition.index,
                    isolation: level)
                start = max(start, min(first, last))
            }
            let stop = try to?.offset(in: partition, level, by: client) ?? last
            let waits = follows && bounds.range.upperBound > last
            positions.append(
                Position(
                    partition: partition, next: min(start, last), first: start,
                    end: waits ? nil : min(stop, last, bounds.range.upperBound),
                    times: bounds.times,
                    heldFrom: stable < last ? stable : nil))
        }
        try notify(short, isAll: short.count == partitions.count, from: from, isBounded: to != nil)
    }

    /// Where the records end that can be read now, and where those end that the run must print.
    private func ends(of partition: PartitionName) throws -> (stable: Offset, last: Offset) {
        // This end is looked up first, so that it is beyond the other only if a transaction is open.
        let written: Offset? =
            try awaitsHeldBack
            ? OffsetSpecifier.end.offset(in: partition, .readUncommitted, by: client) : nil
        let stable: Offset = try OffsetSpecifier.end.offset(in: partition, isolation, by: client)
        guard let written, written > stable else { return (stable, stable) }
        return (stable, try client.committedEnd(in: stable..<written, of: partition))
    }

    /// The partition's end if it is before `start` even with uncommitted records; otherwise nil.
    private func end(
        of partition: PartitionName, before start: Offset
    ) throws(ClientError) -> Offset? {
        let end = try OffsetSpecifier.end.offset(in: partition, .readUncommitted, by: client)
        return end < start ? end : nil
    }

    /// Says which partitions end before the place where reading should start.
    ///
    /// It is an error only if a range was asked for that no partition has.
    private func notify(
        _ short: [(partition: PartitionName, end: Offset)], isAll: Bool, from: OffsetSpecifier,
        isBounded: Bool
    ) throws(Failure) {
        guard let (partition, end) = short.first, case .offset(let start) = from else { return }
        let place = "partition \(partition.index) of \(partition.topic) ends at offset \(end)"
        let others = short.count == 1 ? "" : "; \(short.count) partitions end before it"
        guard isAll, isBounded else {
            return Notice.print("\(place), before \(start)\(others)")
        }
        throw Failure(
            "\(place), before \(start)\(others) (OFFSET_OUT_OF_RANGE)",
            advice:
                "`\(commandLine("topic describe", partition.topic))` shows the offsets of each partition."
        )
    }
}
