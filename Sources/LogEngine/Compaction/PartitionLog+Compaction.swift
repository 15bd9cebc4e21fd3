internal import Configuration
package import KafkaProtocol
package import Syscalls

/// Compaction: what of the log may be compacted, and how compacted segments take the place of others
/// (log-format.md, *Compaction*).
extension PartitionLog {
    /// The segments that compaction may look at; nil where the topic is not compacted.
    ///
    /// `cleanedTo` is how far it came last; what lies beyond `stableEnd` is not decided yet.
    package func compactableSegments(cleanedTo: Offset?, stableEnd: Offset) -> CompactableSegments?
    {
        guard isInService, configuration.isCompacted else { return nil }
        let limit = min(stableEnd, recoveryPoint, endOfSyncedSegments)
        return CompactableSegments(
            segments: closed.drop { $0.endOffset <= startOffset }.prefix { $0.endOffset <= limit },
            firstDirty: firstDirty(cleanedTo), configuration: configuration)
    }

    /// What a round of compaction needs of the log; nil where there is nothing to do for it.
    package func takeCompaction(
        of compactable: CompactableSegments, now: Timestamp
    ) throws(LogError) -> CompactionWork? {
        guard isInService, let last = compactable.segments.last,
            last.endOffset > compactable.firstDirty
        else { return nil }
        try finishSwap()
        return CompactionWork(
            segments: Array(compactable.segments), firstDirty: compactable.firstDirty, view: view(),
            configuration: configuration, producers: Set(producers.producers.keys),
            directory: directory, files: files, generation: generation, now: now)
    }

    /// An end of compaction that lies outside of the log says nothing.
    private func firstDirty(_ cleanedTo: Offset?) -> Offset {
        guard let cleanedTo, cleanedTo > startOffset, cleanedTo <= endOffset else {
            return startOffset
        }
        return cleanedTo
    }
}

// MARK: - Taking a segment's place

/// A swap that is under way.
struct SegmentSwap {
    /// What takes the others' place; nil between two swaps.
    var compacted: CompactedSegment?
    /// Whether the others are gone.
    var isReplaced = false
    /// How many there were: files that are deleted need names that differ.
    var count = 0

    /// What is put behind the names of files that are replaced.
    var suffix: String { ".\(count)\(SegmentName.deletedSuffix)" }
}

extension PartitionLog {
    /// Says that this segment is to be taken: from now on recovery takes it too.
    ///
    /// The caller syncs the directory before ``replace(with:)``.
    ///
    /// - Returns: false where the log has changed meanwhile.
    func offer(_ compacted: CompactedSegment) throws(LogError) -> Bool {
        guard isInService, swap.compacted == nil, compacted.generation == generation,
            place(of: compacted.sources) != nil
        else { return false }
        do throws(Errno) {
            // The entries of a source must not reach the file that gets its name.
            if link.key != nil { try renewJournalKey() }
            let segment = compacted.segment
            let offered = OfferedSegment(baseOffset: segment.baseOffset, end: segment.endOffset)
            try segment.file.rename(to: path(offered.name))
        } catch {
            throw LogError(writing: error)
        }
        swap.compacted = compacted
        swap.isReplaced = false
        swap.count += 1
        return true
    }

    /// Takes the segment in the others' place.
    ///
    /// The caller syncs the directory before ``giveFinalName(to:)``. The others' files stay for
    /// `file.delete.delay.ms` from the next ``takeExpiredFiles(now:)`` on: readers may have begun just
    /// now, however long the round has taken.
    ///
    /// - Returns: false where the log has changed meanwhile.
    /// - Throws: ``LogError/full`` where the others' longer names find no room: they stay.
    func replace(with compacted: CompactedSegment) throws(LogError) -> Bool {
        guard isInService, isUnderWay(compacted), let place = place(of: compacted.sources) else {
            return false
        }
        let deletedBefore = deleted.count
        do throws(Errno) {
            for source in compacted.sources {
                try retire(source, now: .distantFuture, suffix: swap.suffix)
            }
            try nameIndexes(of: compacted.segment)
        } catch {
            guard error.isFullDisk, takesBack(compacted.sources) else {
                // Some of the segments have their names, others not: the next start puts it right.
                isInService = false
                throw .disk(error)
            }
            deleted.removeLast(deleted.count - deletedBefore)
            try finishSwap()
            throw .full
        }
        closed.replaceSubrange(place, with: [compacted.segment])
        swap.isReplaced = true
        return true
    }

    /// Gives a compacted segment's indexes their names.
    ///
    /// That of aborted transactions comes last: the others are replaced when those before it come back.
    private func nameIndexes(of segment: ClosedSegment) throws(Errno) {
        var kinds = [SegmentName.Kind.offsetIndex, .timeIndex]
        if segment.transactions.mayHaveRows { kinds.append(.transactionIndex) }
        for kind in kinds {
            let index = path(segment.baseOffset, kind)
            try disk.rename(index + SegmentName.cleanedSuffix, to: index)
        }
    }

    /// Gives segments that were to be replaced their names back.
    ///
    /// - Returns: whether the disk took it.
    private func takesBack(_ sources: [ClosedSegment]) -> Bool {
        do throws(Errno) {
            for file in sources.flatMap(\.allFiles) where file.path.hasSuffix(swap.suffix) {
                try file.rename(to: String(file.path.dropLast(swap.suffix.count)))
            }
            return true
        } catch {
            return false
        }
    }

    /// Gives the segment its name for good.
    func giveFinalName(to compacted: CompactedSegment) throws(LogError) {
        guard isInService, isUnderWay(compacted) else { return }
        let segment = compacted.segment
        do throws(Errno) {
            try segment.file.rename(to: path(segment.baseOffset, .log))
        } catch {
            throw LogError(writing: error)
        }
        segment.file.unpin()
        newNames.append(directory)
        swap.compacted = nil
    }

    /// Ends a swap that is under way, on the caller's thread, so that the files have the names that
    /// the log knows.
    func finishSwap() throws(LogError) {
        guard let compacted = swap.compacted else { return }
        do throws(Errno) {
            if swap.isReplaced {
                try disk.syncDirectory(directory)
                try compacted.segment.file.rename(to: path(compacted.segment.baseOffset, .log))
                compacted.segment.file.unpin()
            } else {
                try disk.remove(compacted.segment.file.path)
                compacted.segment.file.close()
            }
        } catch {
            throw LogError(writing: error)
        }
        newNames.append(directory)
        swap.compacted = nil
    }

    private func isUnderWay(_ compacted: CompactedSegment) -> Bool {
        swap.compacted?.segment === compacted.segment
    }

    /// Where these segments stand, one behind the other.
    private func place(of sources: [ClosedSegment]) -> Range<Int>? {
        guard let first = closed.firstIndex(where: { $0 === sources[0] }),
            first + sources.count <= closed.count,
            (0..<sources.count).allSatisfy({ closed[first + $0] === sources[$0] })
        else { return nil }
        return first..<first + sources.count
    }
}
