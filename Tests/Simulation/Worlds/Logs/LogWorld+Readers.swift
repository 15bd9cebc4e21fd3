internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import Syscalls

/// Readers of the log.
extension LogWorld {
    /// Reads at any offset, also where there is nothing, and may keep what it was given (ST14).
    func read() throws {
        let offset = Int64(random.number(in: -1..<Int(model.end) + 3))
        let upTo = random.happens(0.5) ? model.end : model.acknowledged
        let maxBytes = random.pick([0, 100, 1_000, 50_000])
        let isWhole = random.happens(0.7)
        note("read at \(offset) up to \(upTo), \(maxBytes) bytes")
        try log.writeHeld()
        try check(from: offset, upTo: upTo, maxBytes: maxBytes, wholeFirstBatch: isWhole)
        try sendHeld()
    }

    func check(
        from offset: Int64, upTo end: Int64, maxBytes: Int, wholeFirstBatch: Bool
    ) throws {
        let slice: FileSlice?
        do throws(LogError) {
            slice = try log.view().read(
                from: Offset(rawValue: offset), upTo: Offset(rawValue: end), maxBytes: maxBytes,
                wholeFirstBatch: wholeFirstBatch)
        } catch {
            guard case .outOfRange = error else { throw error }
            let isExternal = offset < log.startOffset.rawValue || offset > model.end
            return try hold("ST14", isExternal, "offset \(offset) was said to be out of range")
        }
        let expected = model.entry(holding: offset).map { first in
            first.endOffset <= end && (first.batch.bytes.count <= maxBytes || wholeFirstBatch)
        }
        guard let slice else {
            return try hold("ST14", expected != true, "nothing was given at \(offset)")
        }
        try hold("ST14", expected == true, "something was given at \(offset), up to \(end)")
        let bytes = try slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
        try compare(bytes, with: model, from: offset, upTo: end, maxBytes: maxBytes)
        held.append((slice, bytes))
    }

    /// Whole batches, the first of them the one that holds `offset` (L2, L4).
    func compare(
        _ bytes: [UInt8], with model: LogModel, from offset: Int64, upTo end: Int64, maxBytes: Int
    ) throws {
        var position = 0
        var next = offset
        while position < bytes.count {
            guard let entry = model.entry(holding: next) else {
                throw Breach("R4", "more was given at \(offset) than there is")
            }
            let expected = entry.batch.bytes
            try hold(
                "L2", bytes.dropFirst(position).starts(with: expected),
                "the batch at \(entry.baseOffset) is not what was sent: "
                    + difference(bytes.dropFirst(position), expected))
            position += expected.count
            next = entry.endOffset
            try hold("R4", next <= end, "a batch up to \(next) was given, \(end) was allowed")
            try hold(
                "ST14", position <= maxBytes || entry.baseOffset <= offset,
                "\(position) bytes were given, \(maxBytes) were allowed")
        }
    }

    private func difference(_ bytes: ArraySlice<UInt8>, _ expected: [UInt8]) -> String {
        let same = zip(bytes, expected).prefix { $0 == $1 }.count
        return "of \(expected.count) bytes the first \(same) are, \(bytes.count) were given"
    }

    /// What a reader was given is still what it was, whatever has become of the log (ST15).
    private func sendHeld() throws {
        while held.count > 3 || (random.happens(0.5) && !held.isEmpty) {
            let (slice, bytes) = held.removeFirst()
            let now = try slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
            try hold("ST15", now == bytes, "bytes have changed beneath a reader")
        }
    }

    // MARK: Slow readers

    /// A reader takes a view of the log, and reads later.
    func takeView() throws {
        if views.count > 2 { try readByView() }
        note("a reader takes a view of \(log.startOffset)..<\(log.endOffset)")
        let view = log.view()
        var then = model
        then.truncate(to: view.endOffset.rawValue)
        views.append((view, then))
    }

    /// The reader that has waited longest is given what the log was then, or learns that it has to look
    /// again.
    func readByView() throws {
        guard !views.isEmpty else { return }
        let (view, then) = views.removeFirst()
        guard view.startOffset < view.endOffset else { return }
        let range = Int(view.startOffset.rawValue)..<Int(view.endOffset.rawValue)
        let offset = Int64(random.number(in: range))
        note("a reader reads at \(offset), by a view up to \(view.endOffset)")
        let bytes = try read(by: view, of: log) {
            let slice = try view.read(
                from: Offset(rawValue: offset), upTo: view.endOffset, maxBytes: 1_000,
                wholeFirstBatch: true)
            return try slice.map { try $0.file.bytes(in: $0.offset..<$0.offset + $0.count) } ?? []
        }
        guard let bytes else { return }
        try hold("ST14", !bytes.isEmpty, "nothing was given at \(offset)")
        try compare(bytes, with: then, from: offset, upTo: then.end, maxBytes: 1_000)
    }
}
