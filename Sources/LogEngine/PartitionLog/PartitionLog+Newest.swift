package import KafkaProtocol

/// The newest batches, for followers that keep up.
extension PartitionLog {
    /// All that is written from `offset` on, found without the index and without reading the file.
    ///
    /// That works for an offset at which the log ended during one of the last calls.
    ///
    /// - Returns: nil if there is nothing, or if a ``LogView`` has to look for it.
    package func newest(from offset: Offset, maxBytes: Int) -> FileSlice? {
        guard let base = active?.baseOffset, let size = active?.size else { return nil }
        let end = held.isEmpty ? size : held.position
        let written = base.distance(to: writtenEnd)
        let start = offset < base ? nil : active?.recentEnds.position(of: base.distance(to: offset))
        active?.recentEnds.note(written, at: end)
        guard let start, start < end, end - start <= maxBytes,
            let file = try? active?.file.opened(.read)
        else { return nil }
        return FileSlice(file: file, offset: start, count: end - start, lease: readers)
    }
}
